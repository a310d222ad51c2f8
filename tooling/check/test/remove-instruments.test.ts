import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { removeInstruments } from '@copycat-tooling/build-config/instruments'
import { describe, expect, it } from 'vitest'

const header = "import { buggify, cover } from '@copycat/utils/instruments'\n"
const remove = (text: string): string => removeInstruments(header + text, 'a.ts')
const packages = path.resolve(import.meta.dirname, '../../../packages')

describe('removeInstruments', () => {
  it.each([
    ["if (buggify('a.b')) return f()\ng()\n", 'g()\n'],
    ["  cover('a.b')\n  g()\n", '  g()\n'],
    ["if (a && !buggify('a.b')) f()", 'if (a) f()'],
    ["if ((a || b) && !buggify('a.b')) f()", 'if ((a || b)) f()'],
    ["if (buggify('a.b') && a) f()\nelse g()", 'g()'],
    ["if (a) f()\nelse if (buggify('a.b')) g()", 'if (a) f()'],
    ["assert(a || buggify('a.b'), 'rule')", "assert(a, 'rule')"],
    ["f(buggify('a.b') ? undefined : g(1), 2)", 'f(g(1), 2)'],
    ["const n = 1 / (buggify('tiny') ? 10 : 1)", 'const n = 1 / (1)'],
    ["if (a.b < 1) cover('a')\ng()", 'g()'],
    ["if (a) f()\nelse if (b) cover('a')", 'if (a) f()'],
    ["const is = buggify('a.b')", 'const is = false'],
    ["f(() => {\n  cover('a')\n  g()\n})", 'f(() => {\n  g()\n})'],
  ])('makes of %j what it was without them', (text, expected) => {
    expect(remove(text)).toBe(expected)
  })

  it.each([
    ['buggify(name)', 'the name of an instrument is a literal'],
    ['cover(`a${b}`)', 'the name of an instrument is a literal'],
    ['const f = buggify', 'an instrument is called where it stands'],
    ["if (f() && buggify('a.b')) g()", 'the instrument that decides stands first'],
    ["if (f()) cover('a')", 'an if whose condition may do something'],
    ["const x = cover('a')", 'cover is a statement'],
  ])('refuses %j', (text, rule) => {
    expect(() => remove(text)).toThrow(`a.ts:2: ${rule}`)
  })

  it('refuses instruments that are not imported by name', () => {
    expect(() => removeInstruments("import * as all from '@copycat/utils/instruments'", 'a.ts')).toThrow('imported by name')
  })

  it('can build every package', () => {
    const sources = readdirSync(packages).flatMap((name) => {
      const folder = path.join(packages, name, 'src')
      if (!existsSync(folder)) return []
      return readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => path.join(folder, file))
    })
    const instrumented = sources.filter(
      (file) => file.endsWith('.ts') && readFileSync(file, 'utf8').includes('@copycat/utils/instruments'),
    )
    expect(instrumented.length).toBeGreaterThan(0)
    for (const file of instrumented) expect(() => removeInstruments(readFileSync(file, 'utf8'), file)).not.toThrow()
  })
})
