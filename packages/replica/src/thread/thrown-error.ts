import { inspect } from 'node:util'
import { decodeError, encodeError } from '@copycat/protocol/wire'
import { LeadershipTransferError } from '@copycat/raft'
import { ConfigurationError, CopycatError } from '@copycat/utils'

/** An error as plain data, for another thread. */
export interface ThrownError {
  readonly name: string
  readonly message: string
  readonly stack: string | undefined
  readonly code: string | undefined
  /** The encoding of a `CopycatError`, as between client and server. */
  readonly encoded: Uint8Array | undefined
  /** Option and rule of a `ConfigurationError`. */
  readonly option: string | undefined
  readonly rule: string | undefined
  readonly value: unknown
}

/** Values of these types are sent as they are, others as text. */
const plainTypes: ReadonlySet<string> = new Set(['undefined', 'string', 'number', 'boolean'])

/** Turns an error into plain data. */
export function thrownError(error: unknown): ThrownError {
  if (!(error instanceof Error)) return thrownError(new Error(String(error)))

  const { name, message, stack } = error
  const { option, rule, value } =
    error instanceof ConfigurationError ? error : { option: undefined, rule: undefined, value: undefined }
  return {
    name,
    message,
    stack,
    code: 'code' in error && typeof error.code === 'string' ? error.code : undefined,
    encoded: CopycatError.is(error) ? encodeError(error) : undefined,
    option,
    rule,
    value: plainTypes.has(typeof value) ? value : inspect(value),
  }
}

/**
 * Restores an error from plain data. Errors that the methods of `Cluster` document get their own class back; others are
 * recognised by their code.
 */
export function restoreError({ name, message, stack, code, encoded, option, rule, value }: ThrownError): Error {
  if (option !== undefined && rule !== undefined) return new ConfigurationError(option, value, rule, message)

  const decoded = encoded === undefined ? new Error(message) : decodeError(encoded)
  const error = CopycatError.is(decoded, 'COPYCAT_TRANSFER') ? new LeadershipTransferError(message) : decoded

  // Use the original message, because `encodeError` may have truncated it.
  error.message = message
  error.name = name
  if (stack !== undefined) error.stack = stack
  if (code !== undefined && encoded === undefined) Object.assign(error, { code })
  return error
}
