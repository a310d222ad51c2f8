import { readFileSync } from 'node:fs'
import { vitestConfig } from '@copycat-tooling/vitest-config'
import { mergeConfig, type ViteUserConfig } from 'vitest/config'
import { mutants } from '../mutants/index.ts'
import { editSource, pathOf } from '../src/mutation/edit-source.ts'

const edits = mutants.find(({ name }) => name === process.env['MUTANT'])?.edits ?? []

/**
 * Runs tests of a package with the bug that the variable `MUTANT` names. The sources stay as they are, so a cache of modules
 * would mix up the mutants.
 */
const config: ViteUserConfig = mergeConfig(vitestConfig({ cache: false, fsModuleCache: false }), {
  plugins: [
    {
      name: 'mutant',
      enforce: 'pre',
      load(file) {
        const own = edits.filter((edit) => pathOf(edit) === file)
        return own.length === 0 ? undefined : editSource(readFileSync(file, 'utf8'), own)
      },
    },
  ],
} satisfies ViteUserConfig)

export default config
