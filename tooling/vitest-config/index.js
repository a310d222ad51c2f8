// JavaScript, because Node.js 20 loads this file without help.
import { randomUUID } from 'node:crypto'
import path from 'node:path'
import { defaultServerConditions } from 'vite'
import { defineConfig } from 'vitest/config'

// `module` is for bundlers: what some packages name there, Node.js cannot load.
const conditions = ['@copycat/source', ...defaultServerConditions.filter((condition) => condition !== 'module')]

/** The files that each value of the variable `TESTS` leaves out. Without it, `vitest run FILE` runs any file. */
const leftOut = { fast: ['**/*.slow.test.ts', '**/*.long.test.ts'], slow: ['**/*.long.test.ts'] }

/** `.ci/run` names a folder in `TEST_REPORTS`, and adds up the reports that all runs of vitest leave there. */
export const reporters =
  process.env.TEST_REPORTS === undefined
    ? []
    : [['json', { outputFile: path.join(process.env.TEST_REPORTS, `${randomUUID()}.json`) }]]

/**
 * Test settings of every package: workspace packages resolve to their sources, nothing has to be built first.
 * @param {NonNullable<import('vitest/config').ViteUserConfig['test']>} test what differs.
 * @returns {import('vitest/config').ViteUserConfig}
 */
export function vitestConfig(test = {}) {
  return defineConfig({
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: {
      include: ['test/**/*.test.ts'],
      exclude: leftOut[process.env.TESTS] ?? [],
      setupFiles: [path.join(import.meta.dirname, 'fail-on-warnings.ts')],
      testTimeout: 20_000,
      // A poll ends as soon as its condition holds. Its default limit, one second, is short for a busy machine.
      expect: { poll: { timeout: 10_000 } },
      // The test files of a package share a thread and the modules that they import, which halves the time. A package whose tests
      // change global state takes a process for each file instead.
      pool: 'threads',
      isolate: false,
      ...test,
    },
  })
}
