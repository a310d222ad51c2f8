import path from 'node:path'
import { vitestConfig } from '@copycat-tooling/vitest-config'
import type { ViteUserConfig } from 'vitest/config'

// The tests need this package's Yarn, even when vitest is started from the root.
const PATH = [process.env['PATH'], path.join(import.meta.dirname, 'node_modules/.bin')].join(path.delimiter)

// Each step is a process of its own.
const config: ViteUserConfig = vitestConfig({ testTimeout: 60_000, hookTimeout: 120_000, env: { PATH } })

export default config
