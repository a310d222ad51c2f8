import path from 'node:path'
import { importable, readPackageMap } from '@copycat-tooling/tidy/workspace'
import type { Linter } from 'eslint'
import { restrictedImport, restrictedInProducts, unsyncedNames } from './syntax.ts'
import type { RestrictedSyntax } from './syntax.ts'

const map = readPackageMap(path.resolve(import.meta.dirname, '../../..'))

/** Entry points that browsers must not load, such as `@copycat/buffer/file`. */
const entryPointsForNode = Object.entries(map).flatMap(([folder, { nodeOnly = [] }]) =>
  nodeOnly.map((part) => `@copycat/${folder}/${part}`),
)

/** A package imports only what the map of packages allows, and code that browsers load imports nothing of Node.js. */
export const layers: Linter.Config[] = Object.entries(map).flatMap(([folder, { browser, nodeOnly = [] }]) => {
  const allowed = [folder, ...importable(map, folder)].join('|')
  const higherLayers = restrictedImport(
    `^@copycat/(?!(${allowed})(/|$))`,
    `${folder} must not import this package: see tooling/tidy/map.json.`,
  )

  const forNode = restrictedImport(
    `^(${['node:.*', ...entryPointsForNode, ...nodeOnly.map((part) => `[./]+${part}/.*`)].join('|')})$`,
    `This module is for Node.js only, but browsers load ${folder}.`,
  )
  const ownPackage = restrictedImport(
    `^@copycat/${folder}(/|$)`,
    'A conformance suite imports files of its own package by relative paths.',
  )

  const below = (part: string, ...more: RestrictedSyntax[]): Linter.Config => ({
    files: [`packages/${folder}/${part}/**/*.ts`],
    rules: { 'no-restricted-syntax': ['error', ...restrictedInProducts, higherLayers, ...more] },
  })

  return [
    browser ? below('src', forNode, ...unsyncedNames) : below('src', ...unsyncedNames),
    ...nodeOnly.map((part) => below(`src/${part}`, ...unsyncedNames)),
    below('src/conformance', ownPackage),
  ]
})
