import { entryPointFields } from '@copycat-tooling/build-config/exports'
import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { Manifest, Workspace } from './workspace.ts'

/** What tidy writes in a package.json. */
interface EntryPointManifest {
  readonly exports?: Readonly<Record<string, unknown>>
}

const written: ReadonlySet<string> = new Set(['main', 'types', 'exports'])
const manifestPath = /^packages\/[^/]+\/package\.json$/

/** All packages describe their entry points alike: everything follows from the source files that `exports` names. */
export function checkEntryPoints(workspace: Workspace): Finding[] {
  return workspace.files
    .filter(({ path, text }) => manifestPath.test(path) && isPublished(text) && withEntryPoints(text) !== text)
    .map(({ path }) => fault(path, 'its entry points are not what follows from its source files: run `pnpm tidy --fix`'))
}

function isPublished(text: string): boolean {
  return (JSON.parse(text) as Manifest).private !== true
}

/** The text of a package.json with everything that follows from the source files in its `exports`. */
export function withEntryPoints(text: string): string {
  const manifest = JSON.parse(text) as EntryPointManifest
  const fields = entryPointFields(manifest.exports ?? {})
  const changed = Object.entries(manifest).flatMap(([name, value]) => {
    if (name === 'exports') return Object.entries(fields)
    return written.has(name) ? [] : [[name, value] as const]
  })
  return `${JSON.stringify(Object.fromEntries(changed), null, 2)}\n`
}
