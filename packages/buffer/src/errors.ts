import { CopycatError, type InstanceTest, shareClass } from '@copycat/utils'

/** The failed access. All three numbers are bytes, counted from the start of the buffer. */
export interface BufferAccess {
  /** First byte of the access. */
  readonly position: number
  /** First byte that the access must not use. */
  readonly limit: number
  /** Number of bytes that the access needed. */
  readonly length: number
}

/**
 * A write would pass the limit or `maxCapacity`. Nothing was written, and the position has not moved. Its code is
 * `COPYCAT_BUFFER_OVERFLOW`.
 */
export class BufferOverflowError extends CopycatError implements BufferAccess {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'BufferOverflowError')

  readonly position: number
  readonly limit: number
  readonly length: number

  constructor(access: BufferAccess) {
    super(
      'COPYCAT_BUFFER_OVERFLOW',
      `write of ${access.length} bytes at position ${access.position} exceeds the limit ${access.limit}`,
      { outcome: 'not-applied' },
    )
    this.position = access.position
    this.limit = access.limit
    this.length = access.length
  }
}

/** A read would pass the limit or the end of the bytes. The position has not moved. Its code is `COPYCAT_BUFFER_UNDERFLOW`. */
export class BufferUnderflowError extends CopycatError implements BufferAccess {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'BufferUnderflowError')

  readonly position: number
  readonly limit: number
  readonly length: number

  constructor(access: BufferAccess) {
    super(
      'COPYCAT_BUFFER_UNDERFLOW',
      `read of ${access.length} bytes at position ${access.position} exceeds the limit ${access.limit}`,
      { outcome: 'not-applied' },
    )
    this.position = access.position
    this.limit = access.limit
    this.length = access.length
  }
}

/** A write to a read-only buffer. Its code is `COPYCAT_BUFFER_READ_ONLY`. */
export class ReadOnlyBufferError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ReadOnlyBufferError')

  constructor() {
    super('COPYCAT_BUFFER_READ_ONLY', 'the buffer is read-only', { outcome: 'not-applied' })
  }
}

/**
 * A buffer, bytes or one of their views was used after the last `release` or after `close`. Nothing was read or written. Its code
 * is `COPYCAT_BUFFER_RELEASED`.
 */
export class ReleasedBufferError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ReleasedBufferError')

  constructor() {
    super('COPYCAT_BUFFER_RELEASED', 'the buffer was released or closed', { outcome: 'not-applied' })
  }
}

/**
 * Bytes that this package never writes: a varint with unnecessary bytes, an integer above 2^53 - 1, or invalid UTF-8. Its code is
 * `COPYCAT_BUFFER_MALFORMED`.
 */
export class MalformedBytesError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'MalformedBytesError')

  constructor(message: string) {
    super('COPYCAT_BUFFER_MALFORMED', message, { outcome: 'not-applied' })
  }
}
