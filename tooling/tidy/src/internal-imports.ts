import ts from 'typescript'
import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { PackageMap, TextFile, Workspace } from './workspace.ts'

/** Resources, transports and adapters. They use only what is public, which proves that others can write packages like them. */
const extensions = /^packages\/(resources-[^/]+|transport-[^/]+|[^/]+-adapter|bullmq|keyv|express-session)\//

/** What readers copy from. The `src` and `test` folders beside the templates hold our own checks of them. */
const documentation =
  /^[^/]+\.md$|^packages\/([^/]+\/(README\.md$|examples\/)|docs\/manual\/|examples\/(?!templates\/(src|test)\/))/

/**
 * An `internal` entry point may change in any release. So resources, transports, adapters and the documentation import none, not
 * even in tests. A building block is as unstable, but tests and documentation may use it.
 */
export function checkInternalImports({ files, map }: Workspace): Finding[] {
  return files.flatMap((file) => [...checkImports(file, map), ...checkApiReport(file, map)])
}

function checkImports(file: TextFile, map: PackageMap): Finding[] {
  const isExtension = extensions.test(file.path) && !file.path.endsWith('.api.md')
  if (!isExtension && !documentation.test(file.path)) return []

  const isShipped = isExtension && file.path.split('/')[2] === 'src'
  return importsOf(file)
    .filter((name) => isInternal(name) || (isShipped && isBuildingBlock(name, map)))
    .map((name) =>
      fault(file.path, `imports ${name}, but resources, transports, adapters and documentation use only public APIs`),
    )
}

/** A stable signature must not depend on a name that can change in any release. */
function checkApiReport(file: TextFile, map: PackageMap): Finding[] {
  const folder = /^packages\/([^/]+)\/api\//.exec(file.path)?.[1]
  if (folder === undefined || map[folder]?.status !== undefined) return []

  return importsOf(file)
    .filter(isInternal)
    .map((name) => fault(file.path, `a stable signature uses ${name}: export the type, or keep it out of the signature`))
}

function isInternal(name: string): boolean {
  return name.split('/')[2] === 'internal'
}

function isBuildingBlock(name: string, map: PackageMap): boolean {
  return map[name.slice('@copycat/'.length)]?.status === 'building block'
}

/** Our own modules that a source file imports, or that the code blocks of a page import. */
function importsOf({ path, text }: TextFile): string[] {
  if (!/\.(ts|js|mjs|md)$/.test(path)) return []

  const programs = path.endsWith('.md') ? codeBlocksOf(text) : [text]
  return programs
    .flatMap((program) => ts.preProcessFile(program, true, true).importedFiles)
    .map(({ fileName }) => fileName)
    .filter((name) => name.startsWith('@copycat/'))
}

/** Every second part between the fences of a page is code. */
function codeBlocksOf(page: string): string[] {
  return page.split(/^ *```.*$/m).filter((_, at) => at % 2 === 1)
}
