import { vitestConfig } from '@copycat-tooling/vitest-config'
import type { ViteUserConfig } from 'vitest/config'

// This package has only types, so there is nothing to run.
const config: ViteUserConfig = vitestConfig({ passWithNoTests: true })

export default config
