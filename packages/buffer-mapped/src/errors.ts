import { CopycatError, type InstanceTest, shareClass } from '@copycat/utils'

/**
 * Files cannot be mapped on this system, or the native library cannot be loaded. This affects nothing else. Its code is
 * `COPYCAT_BUFFER_MAPPING_UNAVAILABLE`.
 * @experimental
 */
export class MappingUnavailableError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'MappingUnavailableError')

  constructor(reason: string, cause?: unknown) {
    super(
      'COPYCAT_BUFFER_MAPPING_UNAVAILABLE',
      `files cannot be mapped into memory: ${reason}. Use FileBuffer from @copycat/buffer/file, which works everywhere`,
      { outcome: 'not-applied', cause },
    )
  }
}
