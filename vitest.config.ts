import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import path from 'node:path'
import { reporters, vitestConfig } from '@copycat-tooling/vitest-config'
import { defineConfig } from 'vitest/config'
import type { Reporter } from 'vitest/node'
import type { TestProjectConfiguration, ViteUserConfig } from 'vitest/config'

const root = import.meta.dirname
const configOf = (folder: string): string => path.join(root, folder, 'vitest.config.ts')
const folders = ['packages', 'tooling']
  .flatMap((parent) => readdirSync(path.join(root, parent)).map((name) => `${parent}/${name}`))
  .filter((folder) => existsSync(configOf(folder)))

/**
 * Each project of vitest transforms and loads all the sources that its tests import, which is most of the repository. So for
 * `npm test`, the packages that use the default settings form a single project.
 */
function fastProjects(): TestProjectConfiguration[] {
  const fast = folders.filter((folder) => folder !== 'tooling/chaos')
  const plain = fast.filter((folder) => readFileSync(configOf(folder), 'utf8').includes('vitestConfig()'))
  return [
    vitestConfig({ name: 'shared', include: plain.map((folder) => `${folder}/test/**/*.test.ts`) }),
    ...fast.filter((folder) => !plain.includes(folder)).map(configOf),
  ]
}

const isFast = process.env['TESTS'] === 'fast'

/** Makes the totals the last line of the output. */
const totals = {
  onTestRunEnd(modules, errors, reason) {
    const count = (state: 'passed' | 'failed'): number => modules.flatMap(({ children }) => [...children.allTests(state)]).length
    // A file that cannot be loaded, or an unhandled error, fails the run without failing a test.
    const failed = Math.max(count('failed'), errors.length, reason === 'passed' ? 0 : 1)
    console.log(`${count('passed')} passed, ${failed} failed`)
  },
} satisfies Reporter

const config: ViteUserConfig = defineConfig({
  test: {
    projects: isFast ? fastProjects() : folders.map(configOf),
    maxWorkers: availableParallelism(),
    reporters: [isFast ? 'dot' : 'default', ...reporters, totals],
    silent: isFast ? 'passed-only' : false,
  },
})

export default config
