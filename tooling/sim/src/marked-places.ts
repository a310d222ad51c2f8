import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'

/** Kinds of marks in product code. */
export type Mark = 'buggify' | 'cover'

/** A mark and its place. */
export interface MarkedPlace {
  readonly name: string
  /** Path from the root of the repository. */
  readonly file: string
}

/** All places with this mark in the sources of all packages and of the simulated cluster, in the order of files and lines. */
export function markedPlaces(root: string, mark: Mark): MarkedPlace[] {
  const call = new RegExp(`\\b${mark}\\('([^']*)'\\)`, 'g')
  return sourcesOf(root).flatMap((file) =>
    [...readFileSync(path.join(root, file), 'utf8').matchAll(call)].map(([, name]) => ({ name: name!, file })),
  )
}

function sourcesOf(root: string): string[] {
  const packages = readdirSync(path.join(root, 'packages')).map((folder) => `packages/${folder}/src`)
  return [...packages.sort(), 'tooling/sim/src/simulator']
    .filter((directory) => existsSync(path.join(root, directory)))
    .flatMap((directory) =>
      (readdirSync(path.join(root, directory), { recursive: true }) as string[])
        .filter((file) => file.endsWith('.ts') && `${directory}/${file}` !== 'packages/utils/src/instruments.ts')
        .sort()
        .map((file) => `${directory}/${file}`),
    )
}
