import type { BufferInput, Endian } from './buffer-input.ts'
import type { BufferOutput } from './buffer-output.ts'
import type { ReferenceCounted } from './reference-counted.ts'

/**
 * Bytes to write and to read again, with a position, a limit and a mark: 0 <= mark <= position <= limit <= `maxCapacity`.
 * `capacity` is the number of bytes currently allocated.
 *
 * Views (`slice`, `duplicate`, `asReadOnly`) share the bytes and the reference count with their buffer, also after it has grown.
 * So if one of them is released or closed, all of them are.
 *
 * Don't declare a slice with `using`. A call that throws leaves the buffer unchanged, and invalid text is rejected rather than
 * repaired.
 */
export interface Buffer extends BufferInput, BufferOutput, ReferenceCounted {
  /**
   * Index of the next byte to read or write.
   * @throws {RangeError} if it is set above the limit.
   */
  position: number
  /**
   * Index of the first byte that cannot be used; `maxCapacity` at first.
   * @throws {RangeError} if it is set above `maxCapacity` or below the position.
   */
  limit: number
  /** Number of bytes that are currently allocated. Writes grow it up to {@link maxCapacity}. */
  readonly capacity: number
  /** Number of bytes up to which writes can extend the buffer. */
  readonly maxCapacity: number
  /** Number of bytes from the position to the limit. */
  readonly remaining: number
  readonly isReadOnly: boolean
  /** Byte order of numbers, `'little'` at first. It does not affect varints and single bytes. */
  readonly endian: Endian
  /** Sets {@link endian}. Anything but `'little'` or `'big'` throws `RangeError`. */
  order(endian: Endian): this
  /** Remembers the position for {@link reset}. */
  mark(): this
  /** Moves the position back to the mark, or to 0 if there is none. */
  reset(): this
  /** Switches from writing to reading: sets the limit to the position and the position to 0, and removes the mark. */
  flip(): this
  /** Sets the position to 0 and removes the mark. The limit stays. */
  rewind(): this
  /** Sets the position to 0 and the limit to `maxCapacity`, and removes the mark. The bytes do not change. */
  clear(): this
  /**
   * Moves the position forward.
   * @throws {BufferOverflowError} if it would pass the limit.
   */
  skip(length: number): this
  /**
   * Prepares the buffer for more writes after a partial read: copies the existing bytes between position and limit to the start,
   * sets the position after them and the limit to `maxCapacity`, and removes the mark.
   */
  compact(): this
  /** A view of the bytes from the position to the limit, or of the first `length` of them. Its size is fixed. */
  slice(length?: number): Buffer
  /** A view with its own position, limit and mark. They start with the current values. */
  duplicate(): Buffer
  /** Like {@link duplicate}, but the view and all its views refuse writes. */
  asReadOnly(): Buffer
  /**
   * Writes everything to where the buffer is stored: to the disk for a file, nothing to do for memory. Blocks until it is done.
   */
  flush(): this
}
