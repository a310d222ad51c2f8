import { readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { describe, expect, it } from 'vitest'

/** Returns the names of the public methods and getters in the source of a resource. */
function methodsOf(source: string): string[] {
  const names = Array.from(source.matchAll(/^ {2}(?:async \* ?|async |\* ?|get )?(\w+)(?:<[^>]*>)?\(/gm), ([, name]) => name!)
  return [...new Set(names)].filter((name) => name !== 'constructor')
}

/**
 * Checks that the README of a package has a section for each resource, and lists each of its methods.
 * @param here `import.meta.url` of the test, which lies in the folder `test` of the package.
 */
export function describeReadme(here: string): void {
  const read = (path: string): string => readFileSync(new URL(path, here), 'utf8')
  const sources = readdirSync(new URL('../src', here), { recursive: true, encoding: 'utf8' })

  /** Returns the names of the methods of a class and of its base classes, as far as they belong to this package. */
  const methodsOfClass = (name: string): string[] => {
    const file = sources.find((one) => basename(one) === `${name.replace(/\B[A-Z]/g, '-$&').toLowerCase()}.ts`)
    if (file === undefined) return []

    const source = read(`../src/${file}`)
    const { index, 1: parent = '' } = new RegExp(`class ${name}\\b.* extends (\\w+)`).exec(source)!
    return [...methodsOf(source.slice(index, source.indexOf('\n}\n', index))), ...methodsOfClass(parent)]
  }

  const sections = read('../README.md').split('\n### ').slice(1)
  const files = sources.filter((file) => file.startsWith('distributed-'))

  describe('README', () => {
    it('has a section for every resource', () => {
      const classes = files.map((file) => /^export class (Distributed\w+)/m.exec(read(`../src/${file}`))![1])
      const headings = sections.map((section) => section.split('\n')[0])

      expect(headings, 'In README.md, give each resource a "###" heading, in the order of their files').toEqual(classes)
    })

    it.each(files)('names every method of %s', (file) => {
      const source = read(`../src/${file}`)
      const [, name] = /^export class (Distributed\w+)/m.exec(source)!
      const section = sections.find((one) => one.startsWith(`${name}\n`))!
      const table = /^\| Method \|.*\n(\|.*\n)+/m.exec(section)?.[0] ?? ''
      const rows = Array.from(table.matchAll(/^\| `(\w+)` \| .+ \|$/gm), ([, method]) => method!)
      const advice = `In README.md, give each public method of ${name} one row in the table under "### ${name}"`

      expect(rows.sort(), advice).toEqual(methodsOfClass(name!).sort())
    })
  })
}
