import { expect, it } from 'vitest'
import { withCode } from '../src/embedded-code.ts'

const source = `const a = 1
function f() {
  // #region inside
  const b = 2
  if (b > a) {
    f()
  }
  // #endregion inside
}
`

const read = (file: string): string => {
  expect(file).toBe('docs/snippets/f.ts')
  return source
}

it('a page gets the code of the region that it names, in place of older code', () => {
  const page = 'Before\n\n<!-- code: ./snippets/f.ts#inside -->\n\nAfter\n'

  const filled = withCode(page, 'docs/page.md', read)

  expect(filled).toBe(
    'Before\n\n<!-- code: ./snippets/f.ts#inside -->\n```ts\nconst b = 2\nif (b > a) {\n  f()\n}\n```\n\nAfter\n',
  )
  expect(withCode(filled.replace('b = 2', 'b = 3'), 'docs/page.md', read)).toBe(filled)
})

it('a page gets a whole file without the marks of its regions', () => {
  expect(withCode('<!-- code: snippets/f.ts -->\n', 'docs/page.md', read)).toContain('function f() {\n  const b = 2\n')
})

it('a region that does not exist is an error', () => {
  expect(() => withCode('<!-- code: snippets/f.ts#gone -->\n', 'docs/page.md', read)).toThrow('has no region gone')
})
