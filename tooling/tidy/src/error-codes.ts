import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import { importable } from './workspace.ts'
import type { Package, Workspace } from './workspace.ts'

const codeLiteral = /['"`](COPYCAT_[A-Z_]+)['"`]/g
const codeRow = /^\|\s*`(COPYCAT_[A-Z_]+)`\s*\|/gm

/**
 * Checks that each error code of a package has a row in the errors table of its README. A row may also name a code of a package
 * below it, but no code that no longer exists.
 */
export function checkErrorCodes(workspace: Workspace): Finding[] {
  const codes = new Map(workspace.packages.map(({ folder, sources }) => [folder, codesIn(sources)]))

  return workspace.packages.flatMap(({ folder, readme }) => {
    const rows = capturesOf(codeRow, readme?.text ?? '')
    const ownCodes = codes.get(folder)!
    const lowerCodes = [...importable(workspace.map, folder)].flatMap((lower) => codes.get(lower) ?? [])

    const missing = ownCodes.filter((code) => !rows.includes(code))
    const stale = rows.filter((code) => !ownCodes.includes(code) && !lowerCodes.includes(code))
    const duplicated = rows.filter((code, at) => rows.indexOf(code) !== at)

    const messages = [
      ...missing.map((code) => `the errors table has no row for ${code}`),
      ...stale.map((code) => `the errors table has a row for ${code}, which no longer exists`),
      ...duplicated.map((code) => `the errors table has two rows for ${code}`),
    ]
    return messages.map((message) => fault(`packages/${folder}/README.md`, message))
  })
}

function codesIn(sources: Package['sources']): string[] {
  const text = sources
    .filter((file) => file.path.endsWith('/errors.ts'))
    .map((file) => file.text)
    .join('\n')
  return [...new Set(capturesOf(codeLiteral, text))]
}

function capturesOf(pattern: RegExp, text: string): string[] {
  return Array.from(text.matchAll(pattern), (match) => match[1]!)
}
