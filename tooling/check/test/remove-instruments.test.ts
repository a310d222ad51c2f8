import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { removeInstruments } from '@copycat-tooling/build-config/instruments'
import { describe, expect, it } from 'vitest'

const header = "import { buggify, cover } from '@copycat/utils/instruments'\n"
const remove = (text: string): string => removeInstruments(header + text, 'a.ts')
const packages = path.resolve(import.meta.dirname, '../../../packages')

describe('removeInstruments', () => {
  it.each([
    ["if (a && !buggify('a.b')) f()", 'if (a && !false) f()'],
    ["if (f()) cover('a-b')\nelse g()", 'if (f()) void 0\nelse g()'],
    ["recover('a')", "recover('a')"],
  ])('turns %j into %j, on the same line', (text, expected) => {
    expect(remove(text)).toBe(`\n${expected}`)
  })

  it.each(['buggify(name)', 'cover(`a${b}`)', 'const f = buggify', "import * as all from '@copycat/utils/instruments'"])(
    'rejects %j, which would leave an instrument behind',
    (text) => expect(() => remove(text)).toThrow('a.ts: import buggify and cover under their own names'),
  )

  it('can build every package', () => {
    const sources = readdirSync(packages).flatMap((name) => {
      const folder = path.join(packages, name, 'src')
      if (!existsSync(folder)) return []
      return readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => path.join(folder, file))
    })

    const instrumented = sources.filter((file) => file.endsWith('.ts') && readFileSync(file, 'utf8').includes('/instruments'))

    expect(instrumented.length).toBeGreaterThan(0)
    for (const file of instrumented) expect(() => removeInstruments(readFileSync(file, 'utf8'), file)).not.toThrow()
  })
})
