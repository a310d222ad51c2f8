import { tsupConfig } from '@copycat-tooling/build-config'
import type { Options } from 'tsup'
import { readPageFolder } from './src/page-folder.ts'

/** Puts the page's files into the code, so that the console also works in a bundle or a single executable. */
const embedPage: NonNullable<Options['esbuildPlugins']>[number] = {
  name: 'embed-page',
  setup(build) {
    build.onLoad({ filter: /[\\/]page-folder\.ts$/ }, () => ({
      contents: `export function readPageFolder() { return ${JSON.stringify(readPageFolder())} }`,
    }))
  },
}

const config: Options[] = tsupConfig().map((each) => ({ ...each, esbuildPlugins: [embedPage, ...(each.esbuildPlugins ?? [])] }))

export default config
