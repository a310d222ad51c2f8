import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { type Document, parseDocument } from 'yaml'

// Reads and writes the files of a user's project. Whatever npm and pnpm accept must work here.

/** Version ranges by the name of a package. */
export type Ranges = Record<string, string>

/** The fields of a package.json that we read or change. */
export interface Manifest {
  exports?: Record<string, unknown>
  dependencies?: Ranges
  devDependencies?: Ranges
  resolutions?: Ranges
  pnpm?: { overrides?: Ranges }
  workspaces?: string[] | { packages?: string[] }
}

/** The package.json of a folder, which is empty if there is none. */
export function manifestIn(folder: string): Manifest {
  const file = path.join(folder, 'package.json')
  try {
    return JSON.parse(textOf(file) ?? '{}') as Manifest
  } catch (error) {
    throw error instanceof SyntaxError ? new Error(`${file} is not valid JSON: ${error.message}`, { cause: error }) : error
  }
}

/** Changes or creates the package.json of a folder. */
export function editManifest(folder: string, edit: (manifest: Manifest) => unknown): void {
  const file = path.join(folder, 'package.json')
  const manifest = manifestIn(folder)
  edit(manifest)

  const indent = /^[ \t]+/m.exec(textOf(file) ?? '')?.[0] ?? 2
  rewrite(file, `${JSON.stringify(manifest, undefined, indent)}\n`)
}

/** The pnpm-workspace.yaml of a folder, which is empty if there is none. */
export function pnpmSettingsIn(folder: string): Document {
  return parseDocument(textOf(path.join(folder, 'pnpm-workspace.yaml'))?.replaceAll('\r\n', '\n') ?? '')
}

export function writePnpmSettings(folder: string, settings: Document): void {
  rewrite(path.join(folder, 'pnpm-workspace.yaml'), settings.toString({ lineWidth: 0 }))
}

/** The root of the workspace that the project belongs to, or else the project itself. */
export function workspaceOf(project: string): string {
  if (existsSync(path.join(project, 'pnpm-workspace.yaml'))) return project

  // A member may list workspaces of its own, which its package manager ignores.
  for (let folder = path.dirname(project); ; folder = path.dirname(folder)) {
    const patterns = memberPatternsIn(folder)
    if (patterns !== undefined) return isMember(path.relative(folder, project), patterns) ? folder : project
    if (folder === path.dirname(folder)) return project
  }
}

/** Undefined unless the folder is the root of a workspace. */
function memberPatternsIn(folder: string): readonly string[] | undefined {
  try {
    const settings = pnpmSettingsIn(folder).toJS() as { packages?: string[] | null } | null
    const members = settings?.packages ?? manifestIn(folder).workspaces
    return Array.isArray(members) ? members : members?.packages
  } catch {
    // The folders above a project may hold anything, so npm also skips those that it can't read.
    return undefined
  }
}

function isMember(relativePath: string, patterns: readonly string[]): boolean {
  const manifest = path.join(relativePath, 'package.json')
  const matches = (pattern: string): boolean => path.matchesGlob(manifest, path.posix.join(pattern, 'package.json'))

  const excluded = patterns.filter((pattern) => pattern.startsWith('!')).map((pattern) => pattern.slice(1))
  return patterns.some(matches) && !excluded.some(matches)
}

/** Keeps the file's line ends. */
function rewrite(file: string, text: string): void {
  writeFileSync(file, textOf(file)?.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text)
}

/** `TextDecoder` drops a byte order mark. */
function textOf(file: string): string | undefined {
  return existsSync(file) ? new TextDecoder().decode(readFileSync(file)) : undefined
}
