import ts from 'typescript'
import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { Package, TextFile, Workspace } from './workspace.ts'

/** Resources and adapters. They use only what is public, which proves that others can write packages like them. */
const extensions = /^(resources-.+|transport-.+|.+-adapter|bullmq|keyv|express-session)$/

/** pnpm publishes this range as the exact version. */
const exactVersion = 'workspace:*'

/**
 * An `internal` entry point may change in any release. So resources and adapters import none, not even in their tests, and other
 * packages depend on the exact version of its package.
 */
export function checkInternalImports(workspace: Workspace): Finding[] {
  return workspace.packages.flatMap((one) => (extensions.test(one.folder) ? forbidden(one, workspace) : unpinned(one)))
}

function forbidden({ folder }: Package, { files }: Workspace): Finding[] {
  return files
    .filter((file) => file.path.startsWith(`packages/${folder}/`))
    .flatMap((file) =>
      internalsOf(file).map((name) =>
        fault(file.path, `imports ${name}/internal, but resources and adapters use only what is public`),
      ),
    )
}

function unpinned({ folder, manifest, sources }: Package): Finding[] {
  return [...new Set(sources.flatMap(internalsOf))]
    .filter((name) => manifest.dependencies?.[name] !== exactVersion)
    .map((name) =>
      fault(
        `packages/${folder}/package.json`,
        `must depend on ${name} as "${exactVersion}", because it imports ${name}/internal`,
      ),
    )
}

/** The packages whose `internal` entry point a file imports. */
function internalsOf(file: TextFile): string[] {
  if (!/\.(ts|js|mjs)$/.test(file.path) || !file.text.includes('/internal')) return []
  return ts
    .preProcessFile(file.text, true, true)
    .importedFiles.flatMap(({ fileName }) => /^(@copycat\/[^/]+)\/internal(?:\/|$)/.exec(fileName)?.[1] ?? [])
}
