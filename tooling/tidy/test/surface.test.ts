import { describe, expect, it } from 'vitest'
import { checkSurface, measureSurface, type Surface } from '../src/surface.ts'
import { plantedPackage, plantedWorkspace } from './planted.ts'

const entry = (file: string): Record<string, string> => ({ '@copycat/source': `./src/${file}` })

/** Measures two packages: `lower` with a second entry point and an internal one, and `upper`. */
function measure(lower: Record<string, string>, upper: string): Surface {
  const exports = { '.': entry('index.ts'), './kit': entry('kit.ts'), './internal': entry('internal.ts') }
  return measureSurface(
    plantedWorkspace([
      plantedPackage('lower', { 'index.ts': '', 'kit.ts': '', 'internal.ts': '', ...lower }, { exports }),
      plantedPackage('upper', { 'index.ts': upper }, { exports: { '.': entry('index.ts') } }),
    ]),
  )
}

describe('the public surface', () => {
  const lower = {
    'a.ts': 'export const one = 1\nexport type Two = 2\nexport const three = 3\nexport const four = 4\nexport const five = 5',
    'index.ts': "export { one } from './a.ts'\nexport type { Two } from './a.ts'",
    'kit.ts': "export { three } from './a.ts'",
    'internal.ts': "export { four } from './a.ts'",
  }

  it('has the values and types of every entry point but the internal ones', () => {
    expect(measure(lower, 'export const six = 6')).toMatchObject({ packages: 2, names: 4 })
  })

  it('grows by a re-export only if the name was internal', () => {
    expect(measure(lower, "export { one } from '@copycat/lower'").names).toBe(3)
    expect(measure(lower, "export { four } from '@copycat/lower/internal'").names).toBe(4)
  })

  it('includes the options that openCopycat inherits, and counts each field once', () => {
    const surface = measure(
      { 'index.ts': 'export interface BaseOptions { a?: 1; b?: 2; c?: 3 }\nexport interface Status { e: 5 }' },
      "import type { BaseOptions } from '@copycat/lower'\n"
        + "export interface OpenCopycatOptions extends Omit<BaseOptions, 'c'> { d?: 4 }",
    )
    expect(surface).toMatchObject({ optionFields: 4, openOptions: 3 })
  })

  it('may reach its limits, but not exceed them', () => {
    const messages = (names: number, openOptions: number): string[] =>
      checkSurface({ packages: 1, optionFields: 0, names, openOptions }).map(({ level, message }) => `${level} ${message}`)
    expect(messages(550, 25)).toEqual([])
    expect(messages(551, 25)).toEqual([expect.stringMatching(/^error export 551 public names.*src\/internal\.ts/)])
    expect(messages(550, 26)).toEqual([expect.stringMatching(/^error openCopycat has 26 options.*constant/)])
  })
})
