import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'

/** The parts of a package.json that the checks use. */
export interface Manifest {
  readonly name: string
  readonly private?: boolean
  readonly description?: string
  readonly license?: string
  readonly engines?: { readonly node?: string }
  readonly scripts?: Readonly<Record<string, string>>
  readonly exports?: Readonly<Record<string, unknown>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
}

/** A file of the repository. */
export interface TextFile {
  /** Path from the root, with `/` between its parts. */
  readonly path: string
  readonly text: string
}

/** A published package in a folder of `packages/`. */
export interface Package {
  /** Name of the folder. */
  readonly folder: string
  readonly manifest: Manifest
  /** Files below `src/`. */
  readonly sources: readonly TextFile[]
  readonly readme: TextFile | undefined
}

/** One line of `map.json`. */
export interface MapEntry {
  readonly mayImport: readonly string[]
  /** Whether a client in a browser loads the package. */
  readonly browser: boolean
  /** Folders of `src` that browsers do not load. Each is an export path of its own. */
  readonly nodeOnly?: readonly string[]
  /** What users may rely on. A package without a status is stable. */
  readonly status?: 'experimental' | 'building block'
}

export type PackageMap = Readonly<Record<string, MapEntry>>

/** The input of all checks, as plain data, so that tests can plant faults in it. */
export interface Workspace {
  readonly map: PackageMap
  readonly packages: readonly Package[]
  /** All text files of the repository. */
  readonly files: readonly TextFile[]
}

const foldersSkipped = /^(node_modules|dist|coverage|reference|\.git|\.turbo|\.reports|\.readme-.*)$/
const filesRead = /\.(ts|js|mjs|json|md|ya?ml|sh|txt)$|^(run|LICENSE|\.editorconfig|\.gitattributes|\.gitignore)$/
const filesSkipped = /^pnpm-lock\.yaml$/

/** Reads the workspace at `root`. */
export function readWorkspace(root: string): Workspace {
  const files = textFiles(root)
  const byPath = new Map(files.map((file) => [file.path, file]))
  const folders = readdirSync(path.join(root, 'packages')).filter((name) =>
    existsSync(path.join(root, 'packages', name, 'package.json')),
  )

  const packages = folders.sort().map((folder) => ({
    folder,
    manifest: JSON.parse(readFileSync(path.join(root, 'packages', folder, 'package.json'), 'utf8')) as Manifest,
    sources: files.filter((file) => file.path.startsWith(`packages/${folder}/src/`)),
    readme: byPath.get(`packages/${folder}/README.md`),
  }))
  return { map: readPackageMap(root), packages: packages.filter(({ manifest }) => manifest.private !== true), files }
}

/** Reads which package may import which. */
export function readPackageMap(root: string): PackageMap {
  return JSON.parse(readFileSync(path.join(root, 'tooling/tidy/map.json'), 'utf8')) as PackageMap
}

/** Returns the packages that `folder` may import: those in its line of the map, and the ones that these may import. */
export function importable(map: PackageMap, folder: string): ReadonlySet<string> {
  const found = new Set<string>()
  const visit = (name: string): void => {
    for (const lower of map[name]?.mayImport ?? []) {
      if (found.has(lower)) continue
      found.add(lower)
      visit(lower)
    }
  }

  visit(folder)
  return found
}

function textFiles(root: string): TextFile[] {
  const found: TextFile[] = []
  const walk = (folder: string): void => {
    for (const entry of readdirSync(path.join(root, folder), { withFileTypes: true })) {
      const place = folder === '' ? entry.name : `${folder}/${entry.name}`
      if (entry.isDirectory()) {
        if (!foldersSkipped.test(entry.name)) walk(place)
      } else if (entry.isFile() && filesRead.test(entry.name) && !filesSkipped.test(entry.name)) {
        found.push({ path: place, text: readFileSync(path.join(root, place), 'utf8') })
      }
    }
  }

  walk('')
  return found.sort((a, b) => (a.path < b.path ? -1 : 1))
}
