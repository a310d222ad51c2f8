import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { readGolden, replayAdvice } from '@copycat-tooling/vitest-config/golden'
import { describe, expect, it } from 'vitest'

// Some limits are too expensive for a recorded log to reach, and a log need not notice a small change to the others. So this test
// pins each marked definition. It reads the sources, because few of them are exported.

const packages = path.resolve(import.meta.dirname, '../..')

/** A top-level definition below one of the two markers. It continues while lines are indented or close a bracket. */
const markedDefinition =
  /^\/\/ Decides (?:replicated state|the state hash)\.\n(?:export )?(?:const (\w+)[^=]*=|function (\w+))(.*(?:\n+[ )\]}].*)*)/gm

const advice =
  `${replayAdvice} There are two exceptions, for which you edit replicated-constants.json by hand: you have only moved, renamed `
  + 'or respelled the definition, or it decides only the state hash and you have raised `hashFormat`'

function listSources(): string[] {
  const folders = readdirSync(packages).filter((name) => existsSync(path.join(packages, name, 'src')))

  return folders.flatMap((folder) => {
    const names = readdirSync(path.join(packages, folder, 'src'), { recursive: true, encoding: 'utf8' })
    return names.filter((name) => name.endsWith('.ts')).map((name) => `${folder}/src/${name.replaceAll(path.sep, '/')}`)
  })
}

/** The code of the marked definitions, without comments and line breaks, by file and name. */
function readDefinitions(): Record<string, string> {
  const definitions: Record<string, string> = {}

  for (const file of listSources().sort()) {
    const text = readFileSync(path.join(packages, file), 'utf8')

    for (const [, constantName, functionName, code] of text.matchAll(markedDefinition)) {
      const withoutComments = code!.replaceAll(/\/\*[^]*?\*\/|\/\/ .*/g, '')
      definitions[`${file}: ${constantName ?? functionName}`] = withoutComments.replaceAll(/\s+/g, ' ').trim()
    }
  }

  return definitions
}

describe('the definitions that decide replicated state', () => {
  const definitions = readDefinitions()
  const pinned = readGolden(new URL('replicated-constants.json', import.meta.url), () => definitions)

  it('have their released values', () => {
    for (const [name, value] of Object.entries(pinned))
      expect.soft(definitions[name], `${name} has changed, or lost its marker. ${advice}`).toBe(value)
  })

  it('are all pinned', () => {
    const unpinned = Object.keys(definitions).filter((name) => !(name in pinned))

    expect(unpinned, 'Pin new definitions with `pnpm update-golden` at the root').toEqual([])
  })
})
