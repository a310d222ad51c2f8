import { HeapBuffer, utf8FromBytes } from '@copycat/buffer'
import { type FieldCodec, opaqueField, type OpaqueReader } from '@copycat/kit'

/** Limits of a job queue. They decide whether commands succeed, so they must be the same on all members. */
// Decides replicated state.
export const limits = {
  /** Bytes of a key, a group, or the name of a job, a step or a schedule. */
  nameBytes: 1024,
  resultBytes: 65_536,
  errorBytes: 4096,
  progressBytes: 4096,
  traceContextBytes: 512,
  scheduleDataBytes: 65_536,
  /** Maximum steps of one job, and maximum total bytes of their names and values. */
  steps: 1000,
  stepBytes: 1_048_576,
  /** Milliseconds of a delay, a timeout or a window: about 35 years. */
  duration: 1_099_511_627_776,
  /** Latest `runAt`, in milliseconds since 1970: the end of the year 9999. */
  date: 253_402_300_799_999,
  /** Maximum backoff `factor`, in thousandths. */
  backoffFactor: 1_000_000,
  /** Jobs in one `addBulk`, and in one page. */
  jobs: 1000,
  concurrency: 1000,
  /** Maximum workers, and maximum pending `result` calls, of one session in one queue. */
  workers: 64,
  waiters: 20_000,
} as const

/** How many job names one worker can take. */
// Decides replicated state.
export const maxWorkerNames = 1_000

/** How a limit of `Infinity` is stored. */
// Decides replicated state.
export const unlimited: number = Number.MAX_SAFE_INTEGER

/**
 * Reads a text of at most so many bytes of UTF-8.
 * @throws {RangeError}
 */
export function readText(input: OpaqueReader, maxBytes: number): string {
  const length = readAtMost(input, maxBytes)
  return length === 0 ? '' : utf8FromBytes(input.view(length))
}

/**
 * Reads a varint.
 * @throws {RangeError} when it is above `max`.
 */
export function readAtMost(input: OpaqueReader, max: number): number {
  const value = input.varint()
  if (value > max) throw new RangeError(`${value} is greater than ${max}`)
  return value
}

/** A text of at most so many bytes of UTF-8. */
export function shortText(maxBytes: number): FieldCodec<string> {
  return { write: (out, value) => void out.writeString(value), read: (input) => readText(input, maxBytes) }
}

/** Codec of at most `maxBytes` opaque bytes, which servers store without decoding. */
export function shortOpaque(maxBytes: number): FieldCodec<string> {
  return {
    write: opaqueField.write,
    read: (input) => {
      const value = input.sized()
      if (value.length > maxBytes) throw new RangeError(`${value.length} bytes exceeds the limit of ${maxBytes}`)
      return value
    },
  }
}

export const nameField: FieldCodec<string> = shortText(limits.nameBytes)

/** Buffer that `encodeBorrowed` reuses, because allocating one would take longer than encoding a small job. */
let scratch: HeapBuffer | undefined

/** Encodes a value of at most some dozen kilobytes. The bytes are valid only until the next call. */
export function encodeBorrowed<T>(field: FieldCodec<T>, value: T): Uint8Array {
  scratch ??= HeapBuffer.allocate(4_096)
  const out = scratch.clear()
  field.write(out, value)
  return out.bytes.subarray(0, out.position)
}
