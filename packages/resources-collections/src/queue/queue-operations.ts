import {
  booleanResult,
  type CommandType,
  countField,
  countResult,
  defineCommand,
  defineQuery,
  noField,
  noResult,
  type Opaque,
  opaqueResult,
  optionalField,
  type QueryType,
  restField,
  type Versioned,
  versionedResult,
} from '@copycat/kit'

/** The flag of commands that only remove something, so that they also work while the resource is over quota. */
const frees = { allowedOverQuota: true }

/** Adds an item at the end. */
export const Add: CommandType<Opaque> = defineCommand('add', restField, noResult)

/** Removes the first item permanently, and returns it. */
export const Poll: CommandType<void, Opaque | undefined> = defineCommand('poll', noField, opaqueResult, frees)

/**
 * Registers a request that waits for an item, without removing one. Returns true if an item is available for it now; otherwise an
 * `itemAvailable` event follows later. The request stays until {@link Take} or {@link StopWaiting} ends it. The input of these
 * commands is the number of the request, which the client chooses.
 */
export const AwaitItem: CommandType<number, boolean> = defineCommand('awaitItem', countField, booleanResult)

/** Ends an {@link AwaitItem} request, and does what {@link Poll} does. */
export const Take: CommandType<number, Opaque | undefined> = defineCommand('take', countField, opaqueResult, frees)

/**
 * Does what {@link Take} does, or {@link Poll} if there is no request. The version in the result is the item's position, for
 * {@link PutBack}.
 */
export const TakeNumbered: CommandType<number | undefined, Versioned | undefined> = defineCommand(
  'takeNumbered',
  optionalField(countField),
  versionedResult,
  { ...frees, since: 2 },
)

/** Returns an item that its taker can't decode to its position, unless the queue has been cleared since. */
export const PutBack: CommandType<{ position: number; item: Opaque }> = defineCommand(
  'putBack',
  { position: countField, item: restField },
  noResult,
  { allowedOverQuota: 'reserve', since: 2 },
)

/** Ends an {@link AwaitItem} request without an item. */
export const StopWaiting: CommandType<number> = defineCommand('stopWaiting', countField, noResult, frees)

/** Whether the queue has this {@link AwaitItem} request of the session. */
export const IsWaiting: QueryType<number, boolean> = defineQuery('isWaiting', countField, booleanResult)

/** Returns the first item. */
export const Peek: QueryType<void, Opaque | undefined> = defineQuery('peek', noField, opaqueResult)

/** Returns the number of items. */
export const QueueSize: QueryType<void, number> = defineQuery('size', noField, countResult)

/** Removes all items. */
export const ClearQueue: CommandType = defineCommand('clear', noField, noResult, { ...frees, audited: true })
