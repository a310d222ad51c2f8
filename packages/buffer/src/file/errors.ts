import { CopycatError, type CopycatErrorOptions, type InstanceTest, shareClass } from '@copycat/utils'

/**
 * An operation on the file of a buffer failed, or something else has shortened the file. If the outcome is `unknown`, the writes
 * since the last `flush` may or may not be in the file. They are still in the buffer, and `flush` can be repeated. Its code is
 * `COPYCAT_BUFFER_FILE`.
 */
export class BufferFileError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'BufferFileError')

  readonly path: string

  constructor(path: string, what: string, options: CopycatErrorOptions = {}) {
    const reason = options.cause instanceof Error ? `: ${options.cause.message}` : ''
    super('COPYCAT_BUFFER_FILE', `${path}: ${what}${reason}`, options)
    this.path = path
  }
}
