import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import type { TestProjectConfiguration, ViteUserConfig } from 'vitest/config'
import { leftOut, vitestConfig } from './index.js'

type TestOptions = NonNullable<ViteUserConfig['test']>

/** A package, by its folder below the root, and the options in its own configuration. */
export interface TestedPackage {
  readonly folder: string
  readonly options: TestOptions
}

interface RunOptions {
  /** Whether to include the heavy and the lengthy files. */
  readonly isFull: boolean
  readonly maxWorkers: number
}

/** Node.js loads sources faster than Vite's module runner does, and they also run faster. */
const nativeImports: TestOptions = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: ['--conditions=@copycat/source'],
}

const needsVite = /\bvi\.(?:mock|doMock|resetModules)\(/
/** Vitest would load such a file, with all that it imports, only to skip its tests. */
const isLeftOut = /^\/\/ @module-tag (?:heavy|lengthy)$/m

/**
 * The projects of `npm test`. Each project loads all the sources that its tests import, which is most of the repository, so
 * test files share one if they need the same options.
 */
export function fastProjects(
  root: string,
  packages: readonly TestedPackage[],
  { isFull, maxWorkers }: RunOptions,
): TestProjectConfiguration[] {
  const files = packages.flatMap(
    ({ folder, options: { include = [], pool, isolate, testTimeout, hookTimeout, maxConcurrency } }) => {
      const patterns = include.map((pattern) => `${folder}/${pattern}`)
      const options = { pool, isolate, testTimeout, hookTimeout, maxConcurrency, maxWorkers }

      return globSync(patterns, { cwd: root, exclude: leftOut.fast }).flatMap((name) => {
        const file = name.replaceAll(path.sep, '/')
        const source = readFileSync(path.join(root, file), 'utf8')
        if (!isFull && isLeftOut.test(source)) return []
        return [{ file, options: { ...options, ...(!needsVite.test(source) && nativeImports) } }]
      })
    },
  )

  const groups = Map.groupBy(files, ({ options }) => JSON.stringify(options))
  return [...groups].map(([options, group], at) => ({
    ...vitestConfig({ ...(JSON.parse(options) as TestOptions), name: `${at + 1}`, include: group.map(({ file }) => file) }),
    // A project would otherwise inherit the root's tags, and have them twice.
    extends: false,
    mode: 'fast',
  }))
}
