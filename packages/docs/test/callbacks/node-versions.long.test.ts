import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

const files = [
  'packages/utils/test/async-context.test.ts',
  'packages/executor/test/determinism-guard.test.ts',
  'packages/all/test/globals.test.ts',
  'packages/all/test/request-context.test.ts',
  'packages/docs/test/callbacks/async-context.slow.test.ts',
]

// Node.js 24 has a new implementation of `AsyncLocalStorage`, and an option that brings the old one back.
it.each([
  ['20', ''],
  ['22', ''],
  ['24', ''],
  ['24', '--no-async-context-frame'],
  ['26', ''],
])(
  'the tests of async contexts and of globals pass on Node.js %s %s',
  (version, option) => {
    const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--maxWorkers=1', ...files]

    const { status, stdout, stderr } = spawnSync(
      'npx',
      ['--yes', '-p', `node@${version}`, 'env', `NODE_OPTIONS=${option}`, 'node', ...vitest],
      {
        cwd: root,
        encoding: 'utf8',
        env: { ...process.env, NO_COLOR: '1' },
      },
    )

    expect(status, stdout + stderr).toBe(0)
    expect(stdout).toContain(`Test Files  ${files.length} passed`)
  },
  600_000,
)
