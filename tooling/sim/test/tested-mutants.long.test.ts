import { execFile } from 'node:child_process'
import path from 'node:path'
import { expect, it } from 'vitest'
import { mutants } from '../mutants/index.ts'

const root = path.resolve(import.meta.dirname, '../../..')
const vitest = path.join(root, 'node_modules/vitest/vitest.mjs')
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
  const own = ['--root', folder, '--config', config, '--reporter', 'json', '--testNamePattern', title]
  const output = await new Promise<string>((resolve) => {
    const env = { PATH: process.env['PATH'], MUTANT: mutant, TEST_RUNS: 'full' }
    execFile(process.execPath, [vitest, 'run', ...own, path.join(root, 'packages', file)], { env }, (_, stdout) =>
      resolve(stdout),
    )
  })

  const { testResults } = JSON.parse(output.slice(output.indexOf('{"'))) as Report
  const results = testResults.flatMap(({ assertionResults }) => assertionResults)
  return results.filter(({ status }) => status === 'failed').map((result) => result.title)
}

it.each(tested)('$name: the test fails that names the bug', { timeout: 120_000 }, async ({ name, file, title }) => {
  expect(await failuresWith(name, file, title)).toContainEqual(expect.stringContaining(title))
})
