import { copyFile } from 'node:fs/promises'
import { tsupConfig } from '@copycat-tooling/build-config'
import type { Options } from 'tsup'

const config: Options[] = tsupConfig({
  // The build includes msgpackr, so its licence must come with it.
  onSuccess: () => copyFile('node_modules/msgpackr/LICENSE', 'dist/msgpackr.LICENSE'),
})

export default config
