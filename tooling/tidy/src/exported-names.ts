import ts from 'typescript'
import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { TextFile, Workspace } from './workspace.ts'

/**
 * A name that the main entry points of two packages export means two things, and editors offer the wrong one. What a package
 * re-exports from another one keeps its meaning and does not count.
 */
export function checkExportedNames(workspace: Workspace): Finding[] {
  const firstOwners = new Map<string, string>()
  const findings: Finding[] = []
  for (const { folder, sources } of workspace.packages) {
    const index = sources.find((file) => file.path === `packages/${folder}/src/index.ts`)
    if (index === undefined) continue

    for (const { name, line } of ownExports(index)) {
      // This is the function of `open`, with the built-in resources as a default.
      if (folder === 'all' && name === 'openCopycat') continue
      const owner = firstOwners.get(name)
      if (owner === undefined) firstOwners.set(name, folder)
      else findings.push(fault(`${index.path}:${line}`, `exports ${name}, as ${owner} does: give one of them another name`))
    }
  }

  return findings
}

/** The names that `index` exports from files of its own package. An index names every export, so there is no `export *`. */
function ownExports(index: TextFile): { readonly name: string; readonly line: number }[] {
  const source = ts.createSourceFile(index.path, index.text, ts.ScriptTarget.Latest, false)
  return source.statements.flatMap((statement) => {
    if (!ts.isExportDeclaration(statement)) return []

    const { exportClause, moduleSpecifier } = statement
    if (exportClause === undefined || !ts.isNamedExports(exportClause)) return []
    if (moduleSpecifier !== undefined && ts.isStringLiteral(moduleSpecifier) && !moduleSpecifier.text.startsWith('.')) return []

    return exportClause.elements
      .map(({ name }) => ({ name: name.text, line: source.getLineAndCharacterOfPosition(name.getStart(source)).line + 1 }))
      .filter(({ name }) => name !== 'default')
  })
}
