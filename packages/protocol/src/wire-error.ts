import { HeapBuffer } from '@copycat/buffer'
import { Serializer } from '@copycat/serializer'
import { AbortedError, ClosedError, CopycatError, type Outcome, TimeoutError } from '@copycat/utils'
import {
  ApplicationError,
  ForbiddenError,
  IndeterminateError,
  isApplicationCode,
  NotLeaderError,
  OverloadedError,
  ProtocolError,
  QuotaError,
  ResultExpiredError,
  ResultTooLargeError,
  SequenceError,
  SessionExpiredError,
  TooLargeError,
  UnknownOperationError,
  UnknownResourceError,
} from './errors.ts'

const outcomes: readonly Outcome[] = ['not-applied', 'applied', 'unknown']

/** The maximum lengths of an error's code and message on the wire, in characters. Longer ones are truncated. */
// Decides replicated state.
const maxCodeLength = 64
// Decides replicated state.
const maxMessageLength = 1024

/** The maximum size of an encoded error, in bytes. Each character of its code and message takes up to three. */
// Decides replicated state.
export const maxErrorBytes = 4_096

/**
 * Largest `data` of an `ApplicationError` that reaches the caller, in bytes when it is serialized.
 * @experimental
 */
// Decides replicated state.
export const maxErrorDataBytes = 2_048

const dataSerializer = /* @__PURE__ */ new Serializer()

/** Halves of surrogate pairs, which UTF-8 cannot encode. Cutting a message may leave one. */
const loneSurrogates = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g

/**
 * Encodes an error: string code, u8 outcome, string message, u64 datum (the leader, the expected sequence number, or 0). The
 * serialized `data` of an `ApplicationError` follows, and then the message is truncated to half its usual maximum length.
 * @experimental
 */
export function encodeError(error: CopycatError): Uint8Array {
  const out = HeapBuffer.allocate(256, maxErrorBytes)
  const datum = datumOf(error)
  const data = dataOf(error)

  out
    .writeString(writable(error.code, maxCodeLength))
    .writeUint8(outcomes.indexOf(error.outcome))
    .writeString(writable(error.message, data === undefined ? maxMessageLength : maxMessageLength / 2))
    .writeSafeInteger(datum)
  if (data !== undefined) out.writeBytes(data)
  return out.flip().readBytes(out.remaining)
}

function datumOf(error: CopycatError): number {
  if (error instanceof NotLeaderError) return error.leader ?? 0
  return error instanceof SequenceError ? error.expected : 0
}

/**
 * An error as a cluster at this revision of Copycat sends it: without data that a client of that revision could not decode.
 * @experimental
 */
export function errorAtRevision(error: CopycatError, revision: number): CopycatError {
  if (
    dataOf(error) === undefined
    || dataOf(
      error,
      dataSerializer.atRevision(() => revision),
    ) !== undefined
  )
    return error
  return new ApplicationError(error.message, { code: error.code, outcome: error.outcome, cause: error })
}

function dataOf(error: CopycatError, serializer: Serializer = dataSerializer): Uint8Array | undefined {
  if (!(error instanceof ApplicationError) || error.data === undefined) return undefined

  try {
    const bytes = serializer.encode(error.data)
    return bytes.length <= maxErrorDataBytes ? bytes : undefined
  } catch {
    // Drop `data` that cannot be serialized: the caller still needs the error's code and message.
    return undefined
  }
}

function writable(text: string, maxLength: number): string {
  return text.slice(0, maxLength).replace(loneSurrogates, '?')
}

/**
 * Decodes an error into an instance of its own class, if this package knows the code, or else a plain `CopycatError`.
 * @experimental
 */
export function decodeError(bytes: Uint8Array): CopycatError {
  const input = HeapBuffer.wrap(bytes)
  try {
    const code = input.readString()
    const outcome = outcomes[input.readUint8()] ?? 'unknown'
    const message = input.readString()
    const datum = input.readSafeInteger()
    if (!isApplicationCode(code) && code !== 'COPYCAT_APPLICATION') return createError(code, message, outcome, datum)

    const data = input.remaining === 0 ? undefined : dataSerializer.readOperation(bytes, input.position, bytes.length)
    return new ApplicationError(message, { code, data, outcome })
  } catch (error) {
    return new ProtocolError('an error is malformed', { outcome: 'unknown', cause: error })
  }
}

function createError(code: string, message: string, outcome: Outcome, datum: number): CopycatError {
  switch (code) {
    case 'COPYCAT_NOT_LEADER':
      return new NotLeaderError(datum === 0 ? undefined : datum, { outcome })
    case 'COPYCAT_SEQUENCE':
      return new SequenceError(datum, { outcome })
    case 'COPYCAT_OVERLOADED':
      return new OverloadedError(message, { outcome })
    case 'COPYCAT_QUOTA':
      return new QuotaError(message, { outcome })
    case 'COPYCAT_FORBIDDEN':
      return new ForbiddenError(message, { outcome })
    case 'COPYCAT_SESSION_EXPIRED':
      return new SessionExpiredError(message, { outcome })
    case 'COPYCAT_INDETERMINATE':
      return new IndeterminateError(message, { outcome })
    case 'COPYCAT_RESULT_EXPIRED':
      return new ResultExpiredError({ outcome })
    case 'COPYCAT_RESULT_TOO_LARGE':
      return new ResultTooLargeError(message, { outcome })
    case 'COPYCAT_TOO_LARGE':
      return new TooLargeError(message, { outcome })
    case 'COPYCAT_UNKNOWN_OPERATION':
      return new UnknownOperationError(message, { outcome })
    case 'COPYCAT_UNKNOWN_RESOURCE':
      return new UnknownResourceError(message, { outcome })
    case 'COPYCAT_PROTOCOL':
      return new ProtocolError(message, { outcome })
    case 'COPYCAT_TIMEOUT':
      return new TimeoutError(message, { outcome })
    case 'COPYCAT_ABORTED':
      return new AbortedError(message, { outcome })
    case 'COPYCAT_CLOSED':
      return new ClosedError(message, { outcome })
    default:
      return new CopycatError(code, message, { outcome })
  }
}
