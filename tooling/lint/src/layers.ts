import path from 'node:path'
import { importable, readPackageMap } from '@copycat-tooling/tidy/workspace'
import type { Linter } from 'eslint'
import { missingInSafari, restrictedImport, restrictedInProducts, unsyncedNames } from './syntax.ts'
import type { RestrictedSyntax } from './syntax.ts'

const packageMap = readPackageMap(path.resolve(import.meta.dirname, '../../..'))

/** Entry points that browsers must not load, such as `@copycat/buffer/file`. */
const entryPointsForNode = Object.entries(packageMap).flatMap(([folder, { nodeOnly = [] }]) =>
  nodeOnly.map((part) => `@copycat/${folder}/${part}`),
)

/** A package imports only what the map of packages allows, and code that browsers load imports nothing of Node.js. */
export const layers: Linter.Config[] = Object.keys(packageMap).flatMap(configsOf)

function configsOf(folder: string): Linter.Config[] {
  const { browser, nodeOnly = [] } = packageMap[folder]!

  const allowed = [folder, ...importable(packageMap, folder)].join('|')
  const higherLayers = restrictedImport(
    `^@copycat/(?!(${allowed})(/|$))`,
    `${folder} must not import this package: see tooling/tidy/map.json.`,
  )

  const ownNodeFolders = nodeOnly.map((part) => `[./]+${part}/.*`)
  const nodePatterns = ['node:.*', ...entryPointsForNode, ...ownNodeFolders]
  const nodeOnlyModules = restrictedImport(
    `^(${nodePatterns.join('|')})$`,
    `This module is for Node.js only, but browsers load ${folder}.`,
  )

  const ownPackage = restrictedImport(
    `^@copycat/${folder}(/|$)`,
    'A conformance suite imports files of its own package by relative paths.',
  )

  const restrictIn = (part: string, ...more: RestrictedSyntax[]): Linter.Config => ({
    files: [`packages/${folder}/${part}/**/*.ts`],
    rules: { 'no-restricted-syntax': ['error', ...restrictedInProducts, higherLayers, ...more] },
  })

  return [
    browser ? restrictIn('src', nodeOnlyModules, ...missingInSafari, ...unsyncedNames) : restrictIn('src', ...unsyncedNames),
    ...nodeOnly.map((part) => restrictIn(`src/${part}`, ...unsyncedNames)),
    restrictIn('src/conformance', ownPackage),
  ]
}
