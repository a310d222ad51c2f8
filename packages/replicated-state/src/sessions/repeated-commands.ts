import { latin1FromBytes, writeLatin1 } from '@copycat/buffer/internal'
import { type EncodedResult, QuotaError } from '@copycat/protocol'
import { decodeError, encodeError, type OperationResult } from '@copycat/protocol/wire'
import { CopycatError } from '@copycat/utils'

/**
 * Whether a session has applied the command with this number before (§6.3). A client that gets no answer sends its command
 * again, so the log may hold it twice. The second copy must not run: the client gets the result that was kept from the first.
 */
export function isRepeated(session: { readonly lastSequence: number }, sequence: number): boolean {
  return sequence <= session.lastSequence
}

/**
 * A session keeps an error in its encoded form, with one character for each byte. The error object would keep its stack, its
 * cause and a message of any length in memory, on every member.
 */
class KeptError {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/** A result in the form in which a session keeps it. */
export type KeptResult = EncodedResult | KeptError

/** An upper bound for the memory overhead of a stored result, in bytes. */
// Decides replicated state.
const overhead = 200

/** The result of a command that was refused by the result quota. All sessions share one copy, so it uses no quota itself. */
// Decides replicated state.
export const resultQuotaError: QuotaError = new QuotaError(
  "this client's unacknowledged results have filled its share of maxUnacknowledgedBytes",
)
const keptQuotaError = new KeptError(latin1FromBytes(encodeError(resultQuotaError)))

export function keep(result: OperationResult): KeptResult {
  if (!CopycatError.is(result)) return result

  const text = latin1FromBytes(encodeError(result))
  return text === keptQuotaError.text ? keptQuotaError : new KeptError(text)
}

/** Caches the last decoded error. Creating an error takes ten times as long as a command, and floods repeat the same one. */
let latest: { readonly text: string; readonly error: CopycatError } | undefined

/** Decodes an error from its stored form: a Latin-1 string with one character per encoded byte. */
export function errorFrom(text: string): CopycatError {
  if (latest?.text !== text) {
    const bytes = new Uint8Array(text.length)
    writeLatin1(bytes, 0, text)
    latest = { text, error: decodeError(bytes) }
  }
  return latest.error
}

/** Turns a kept result back into the result that is sent to the client. */
export function resultFrom(kept: KeptResult): OperationResult {
  return kept instanceof KeptError ? errorFrom(kept.text) : kept
}

/**
 * The bytes that a result counts towards the limits. The limits decide whether later commands run, so this number must be the
 * same on a member that applied the command and on one that read the result from a snapshot, where strings become bytes.
 */
export function keptBytesOf(kept: KeptResult): number {
  // This number decides replicated state.
  if (kept === undefined || kept === keptQuotaError) return 8
  return overhead + (kept instanceof KeptError ? kept.text.length : kept.length)
}
