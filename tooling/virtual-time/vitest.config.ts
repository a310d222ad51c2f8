import { vitestConfig } from '@copycat-tooling/vitest-config'
import type { ViteUserConfig } from 'vitest/config'

// The tests replace global clocks and timers.
const config: ViteUserConfig = vitestConfig({ pool: 'forks' })

export default config
