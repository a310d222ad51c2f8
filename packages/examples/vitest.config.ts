import { vitestConfig } from '@copycat-tooling/vitest-config'
import type { ViteUserConfig } from 'vitest/config'

// PostgreSQL in memory needs many seconds of a processor to start.
const config: ViteUserConfig = vitestConfig({ include: ['{demo,recipes,starters,templates}/*/*.test.ts'], testTimeout: 120_000 })

export default config
