import path from 'node:path'
import ts from 'typescript'
import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { TextFile, Workspace } from './workspace.ts'

/** For each name, the names that it needs. */
type Graph = ReadonlyMap<string, readonly string[]>

/**
 * Finds folders of a package that import themselves through their neighbours, also by imports of types. The neighbours of a
 * folder are the folders and the files beside it, so a folder may use `errors.ts` and be used by `server.ts`.
 */
export function checkFolderCycles(workspace: Workspace): Finding[] {
  const needs = new Map<string, string[]>()
  const examples = new Map<string, string>()

  // An entry point gathers names from its whole package, and no module of the package imports it.
  const sources = workspace.packages.flatMap((one) => one.sources).filter((file) => /(?<!\/index)\.(ts|js)$/.test(file.path))
  for (const file of sources) {
    for (const target of relativeImports(file)) {
      const from = branchOf(file.path, target)
      const to = branchOf(target, file.path)
      if (examples.has(`${from} ${to}`)) continue

      examples.set(`${from} ${to}`, `${file.path} imports ${target}`)
      needs.set(from, [...(needs.get(from) ?? []), to])
    }
  }

  return cyclesOf(needs).flatMap((cycle) => {
    const folder = cycle.find((name) => name.endsWith('/'))
    if (folder === undefined) return []

    const steps = cycle.slice(1).map((to, at) => examples.get(`${cycle[at]!} ${to}`)!)
    return [fault(folder, `is in a cycle of folders: ${steps.join('; ')}`)]
  })
}

/** The outermost folder that has `file` but not `other`, with a `/` at its end. The file itself if there is no such folder. */
function branchOf(file: string, other: string): string {
  for (let end = file.indexOf('/'); end >= 0; end = file.indexOf('/', end + 1)) {
    const folder = file.slice(0, end + 1)
    if (!other.startsWith(folder)) return folder
  }
  return file
}

/** The files that a module imports by relative specifiers. */
function relativeImports(file: TextFile): string[] {
  return ts
    .preProcessFile(file.text, true, true)
    .importedFiles.filter(({ fileName }) => fileName.startsWith('.'))
    .map(({ fileName }) => path.posix.join(path.posix.dirname(file.path), fileName))
}

/** Walks the graph depth first: a cycle is found where a name leads back to one on the path to it. It is both first and last. */
function cyclesOf(needs: Graph): string[][] {
  const cycles: string[][] = []
  const way: string[] = []
  const done = new Set<string>()

  const visit = (name: string): void => {
    const at = way.indexOf(name)
    if (at >= 0) cycles.push([...way.slice(at), name])
    if (at >= 0 || done.has(name)) return

    way.push(name)
    for (const next of needs.get(name) ?? []) visit(next)
    way.pop()
    done.add(name)
  }

  for (const name of needs.keys()) visit(name)
  return cycles
}
