import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it } from 'vitest'
import { mutants } from '../mutants/index.ts'

const root = path.resolve(import.meta.dirname, '../../..')
const vitest = path.join(root, 'node_modules/vitest/vitest.mjs')
const newPath = temporaryFiles()
const tested = mutants.flatMap(({ name, test }) => (test === undefined ? [] : [{ name, ...test }]))

/** What of a report in JSON counts here. */
interface Report {
  readonly testResults: readonly {
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[]
  }[]
}

/** Titles of the tests that fail with a mutant, of those in the file whose titles have this text. */
async function failuresWith(mutant: string, file: string, title: string): Promise<string[]> {
  const folder = path.join(root, 'packages', file.split('/', 1)[0]!)
  const config = path.join(import.meta.dirname, 'mutated.config.ts')
  const report = newPath()
  const own = ['--root', folder, '--config', config, '--reporter', 'json', '--outputFile', report, '--testNamePattern', title]
  await new Promise((resolve) => {
    const env = { PATH: process.env['PATH'], MUTANT: mutant, TEST_RUNS: 'full' }
    execFile(process.execPath, [vitest, 'run', ...own, path.join(root, 'packages', file)], { env }, resolve)
  })

  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as Report
  const results = testResults.flatMap(({ assertionResults }) => assertionResults)
  return results.filter(({ status }) => status === 'failed').map((result) => result.title)
}

it.each(tested)('$name: the test fails that names the bug', { timeout: 120_000 }, async ({ name, file, title }) => {
  expect(await failuresWith(name, file, title)).toContainEqual(expect.stringContaining(title))
})
