import type { EncodedResult } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import type { LogIndex, SessionId } from '@copycat/utils'
import { errorText, shortErrorText } from '../error-text.ts'

/** The outcome of a command on one server: a result or an error. */
export interface Outcome {
  readonly index: LogIndex
  readonly session: SessionId
  readonly request: Uint8Array
  readonly result?: EncodedResult
  /** The error that the handler threw. Clients get its message. */
  readonly error?: unknown
  /** Whether the client may conclude that the command took effect. */
  readonly hasEffect: boolean
}

/** Number of bytes that are shown in hexadecimal when a request or result cannot be decoded. */
const shownBytes = 80

/** Whether clients get the same answer from both outcomes. */
export function isSameOutcome(a: Outcome, b: Outcome): boolean {
  if (a.error !== undefined || b.error !== undefined)
    return a.error !== undefined && b.error !== undefined && shortErrorText(a.error) === shortErrorText(b.error)

  const left = a.result
  const right = b.result
  if (typeof left !== 'object' || typeof right !== 'object') return left === right

  return left.length === right.length && left.every((byte, at) => byte === right[at])
}

/** The outcome as text; an error has its stack. */
export function outcomeText({ error, result }: Outcome): string {
  if (error === undefined) return `returned ${resultText(result)}`
  return `threw ${errorText(error)}`
}

/** A readable form of a request: the printable characters of its bytes. The name of the operation is among them. */
export function requestText({ request }: Outcome): string {
  const text = Array.from(request.subarray(0, shownBytes), (byte) =>
    byte > 0x20 && byte < 0x7f ? String.fromCharCode(byte) : ' ',
  ).join('')
  return text.trim().replace(/ +/g, ' ')
}

function resultText(result: EncodedResult): string {
  if (result === undefined) return 'nothing'
  const bytes = typeof result === 'string' ? Uint8Array.from(result, (character) => character.charCodeAt(0)) : result
  try {
    return JSON.stringify(new Serializer().readObject(bytes)) ?? 'undefined'
  } catch {
    // The bytes cannot be decoded here, because the operation has its own codec. Show them in hexadecimal.
    return `bytes ${Array.from(bytes.subarray(0, shownBytes), (byte) => byte.toString(16).padStart(2, '0')).join('')}`
  }
}
