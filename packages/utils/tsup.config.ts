import { tsupConfig } from '@copycat-tooling/build-config'
import type { Options } from 'tsup'

const config: Options[] = tsupConfig({
  entry: { 'linux-processes': './src/linux-processes.ts', 'no-linux-processes': './src/no-linux-processes.ts' },
})

export default config
