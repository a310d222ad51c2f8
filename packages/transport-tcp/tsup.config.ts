import { tsupConfig } from '@copycat-tooling/build-config'
import type { Options } from 'tsup'

/** Jest runs the CommonJS build, and supports `import()` only with a flag. A plain `require` works there and in bundlers. */
const requireLazily: NonNullable<Options['plugins']>[number] = {
  name: 'require-lazily',
  renderChunk: (code) => ({ code: code.replaceAll('await import("asn1js")', 'require("asn1js")') }),
}

const config: Options[] = tsupConfig().map((options) =>
  options.format === 'cjs' ? { ...options, plugins: [requireLazily] } : options,
)

export default config
