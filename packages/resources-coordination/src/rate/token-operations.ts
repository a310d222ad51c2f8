import { EventType } from '@copycat/core'
import {
  type CommandType,
  countField,
  defineCommand,
  defineScheduledCommand,
  type Fields,
  noResult,
  plainResult,
  type ScheduledCommandType,
  textField,
} from '@copycat/kit'
import type { LogIndex } from '@copycat/utils'
import type { RateRule } from './slots.ts'

/** Longest window in milliseconds: 366 days. */
// Decides replicated state.
export const maxDuration: number = 366 * 24 * 3_600_000

/** Most characters of a key, and of the name of a limit. */
// Decides replicated state.
export const maxTextLength = 1_024

/** Tells refused sessions that a key has tokens again, earlier than `retryAfter` said. The value is its {@link accountId}. */
export const tokensFreed: EventType<string> = new EventType<string>('tokensFreed')

/** Identifies a key across all limits. The length prefix tells name `'a b'` + key `'c'` apart from name `'a'` + key `'b c'`. */
export function accountId(name: string, key: string): string {
  return `${name.length} ${name} ${key}`
}

/** A client's request for a block of tokens. All times are milliseconds. */
export interface TokenRequest extends RateRule {
  /** The name of the limit. */
  readonly name: string
  readonly key: string
  /** For how long the client may spend the tokens. */
  readonly life: number
  /** Minimum tokens to grant. The request is refused if the key has fewer left. */
  readonly least: number
  /** Total cost of the calls that are waiting on the client. The client gets this many tokens, or all that are left. */
  readonly needed: number
  /** Tokens that the client would like, including for future calls. Capped at a tenth of the tokens that are left. */
  readonly wanted: number
}

/** A block of tokens that a client may spend. */
export interface Block {
  readonly tokens: number
  /** Index of the log entry that granted the tokens. */
  readonly index: LogIndex
  /** Logged time at which the tokens become available again. */
  readonly backAt: number
}

/** The response to a request that succeeds. */
export interface Grant extends Block {
  /** Tokens that remain in the cluster. */
  readonly remaining: number
}

/** The response if too few tokens remain. */
export interface Refusal {
  readonly remaining: number
  /** Milliseconds until enough tokens are available again, assuming that no client returns unused tokens. */
  readonly retryAfter: number
}

type Account = Pick<TokenRequest, 'name' | 'key'>

const accountFields: Fields<Account> = { name: textField, key: textField }

/** Takes a block of tokens. Over quota, the state machine evicts old keys to make room for it. */
export const TakeTokens: CommandType<TokenRequest, Grant | Refusal> = defineCommand(
  'takeTokens',
  {
    ...accountFields,
    max: countField,
    duration: countField,
    life: countField,
    least: countField,
    needed: countField,
    wanted: countField,
  },
  plainResult(),
  { allowedOverQuota: 'reserve' },
)

/** Returns the unused tokens of a block. A client must never send it twice for one block. */
export const ReturnTokens: CommandType<Account & Block> = defineCommand(
  'returnTokens',
  { ...accountFields, tokens: countField, index: countField, backAt: countField },
  noResult,
  { allowedOverQuota: true },
)

/** Makes all tokens of a key available again at once. */
export const ResetKey: CommandType<Account> = defineCommand('reset', accountFields, noResult, { allowedOverQuota: true })

/** Removes the keys of a limit that have no tokens in use any more. The input is the limit's id in the table of accounts. */
export const ExpireKeys: ScheduledCommandType<string> = defineScheduledCommand('expire', textField, { allowedOverQuota: true })

/** Removes the shared counters that have no tokens in use any more. The input is the name of their limit. */
export const ExpireCounters: ScheduledCommandType<string> = defineScheduledCommand('expireCounters', textField, {
  allowedOverQuota: true,
  since: 2,
})
