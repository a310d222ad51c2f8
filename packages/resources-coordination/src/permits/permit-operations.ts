import {
  booleanResult,
  type CommandType,
  countField,
  countResult,
  defineCommand,
  defineQuery,
  defineScheduledCommand,
  type FieldCodec,
  flagField,
  type Opaque,
  optionalCountResult,
  plainResult,
  type QueryType,
  restField,
  type ScheduledCommandType,
  signedField,
} from '@copycat/kit'
import type { LogIndex, SessionId } from '@copycat/utils'

/** A request for permits. */
export interface Acquisition {
  /** Number that the client gives to the request. It is unique within the session. */
  readonly request: number
  readonly permits: number
  /** Longest wait in milliseconds of logged time. 0: do not wait. -1: wait without limit. */
  readonly wait: number
  /** The data of an election candidate, or the key of a lock. Servers do not decode it. Empty: none. */
  readonly data: Opaque
}

/** Written out, because every lock needs it. `wait` is stored plus one, so 0 means no limit. */
const acquisitionField: FieldCodec<Acquisition> = {
  write(out, { request, permits, wait, data }) {
    out
      .writeVarint(request)
      .writeVarint(permits)
      .writeVarint(wait + 1)
    restField.write(out, data)
  },
  read: (input) => ({ request: input.varint(), permits: input.varint(), wait: input.varint() - 1, data: input.rest() }),
}

/**
 * Requests permits, and waits for them if necessary. The result is encoded by {@link heldAnswer}. It is undefined if the permits
 * are unavailable and `wait` is 0.
 */
export const Acquire: CommandType<Acquisition, number | undefined> = defineCommand(
  'acquire',
  acquisitionField,
  optionalCountResult,
)

/**
 * Ends the {@link Acquire} request with this number: withdraws it if it waits, and releases its permits if it holds them. Returns
 * whether it held permits.
 */
export const Release: CommandType<number, boolean> = defineCommand('release', countField, booleanResult, {
  allowedOverQuota: true,
})

/** Times out the waiting request with this token. The state machine schedules this command itself. */
export const WaitOver: ScheduledCommandType<LogIndex> = defineScheduledCommand('waitOver', countField, { allowedOverQuota: true })

/** Whether a request of this session is still waiting or holds its permits. */
export const IsPending: QueryType<number, boolean> = defineQuery('isPending', countField, booleanResult)

/** The key of all requests that name none. */
// Decides replicated state.
export const noKey = ''

/** Returns the total number of permits, and the number that are available for a key. */
export const Permits: QueryType<Opaque, readonly [total: number, available: number]> = defineQuery(
  'permits',
  restField,
  plainResult(),
)

/** Returns the current holders of a key, in the order of their requests. */
export const Holders: QueryType<Opaque, readonly Holder[]> = defineQuery('holders', restField, plainResult())

/** Returns how many requests wait for the permits of a key. */
export const Waiting: QueryType<Opaque, number> = defineQuery('waiting', restField, countResult)

/** A holder of permits, as sent in events and results. `data` is {@link Acquisition.data}. */
export type Holder = readonly [token: LogIndex, session: SessionId, data: Uint8Array]

/** Adds to the total number of permits, and returns it. Fails if the total would be negative. */
export const AddPermits: CommandType<number, number> = defineCommand('addPermits', signedField, countResult)

/** Sets the total number of permits; with `ifUnset`, only if no client has set it before. Returns the total afterwards. */
export const SetPermits: CommandType<{ permits: number; ifUnset: boolean }, number> = defineCommand(
  'setPermits',
  { permits: countField, ifUnset: flagField },
  countResult,
)

/** Longest wait of an {@link Acquire}, in milliseconds. */
// Decides replicated state.
export const maxWait: number = 2 ** 50

/** Maximum permits of a semaphore, for one request and for one change of the total. */
// Decides replicated state.
export const maxPermits: number = 2 ** 31

/** Encodes the result of an {@link Acquire} in one number: the token, and whether the permits are held or still awaited. */
export function heldAnswer(token: LogIndex, isHeld: boolean): number {
  return token * 2 + (isHeld ? 1 : 0)
}
