import { HeapBuffer, type BufferOutput } from '@copycat/buffer'
import { writeLatin1, writeSafeInteger } from '@copycat/buffer/internal'
import type { ResourceId } from './resource-path.ts'

/**
 * First byte of each operation of the resource manager, and the fields after it. A string is a varint of its length in bytes,
 * then UTF-8. An operation is what `writeOperation` of `@copycat/protocol` writes.
 */
export const ManagerTag: Readonly<
  Record<
    | 'create'
    | 'delete'
    | 'command'
    | 'exists'
    | 'get'
    | 'keys'
    | 'query'
    | 'transaction'
    | 'verify'
    | 'readAll'
    | 'unavailableReason'
    | 'outcome'
    | 'verdict'
    | 'preparedTransaction'
    | 'preparedCreate'
    | 'suspend'
    | 'resume'
    | 'discard'
    | 'outcomeWithWrites',
    number
  >
> = Object.freeze({
  /**
   * Command: string path, string type; u8 1 for an empty defined resource that is about to be restored. Result:
   * a {@link Creation}.
   */
  create: 1,
  /** Command: string path; u8 1 if the deletion is forced. Result: u8 1 if there was a resource, else 0. */
  delete: 2,
  /** Command: u64 resource, operation. */
  command: 4,
  /** Query: string path. Result: u8 1 if there is a resource, else 0. */
  exists: 5,
  /** Query: string path. Result: a {@link Creation}, or none. */
  get: 6,
  /** Query: string prefix, string after, varint maximum. Result: varint count, then the paths in ascending order. */
  keys: 7,
  /** Query: u64 resource, operation. */
  query: 8,
  /** Command: conditions and commands (`transaction-format.ts`). Result: none, or a varint that names an unmet condition. */
  transaction: 16,
  /** Query: a transaction without commands, with the same result. */
  verify: 17,
  /** Query: a transaction without commands. Result: the current answers to the queries of its conditions. */
  readAll: 18,
  /**
   * Query: the fields of `create`. Result: in UTF-8, why this `create` must wait (members that lack the type); none if it can
   * proceed.
   */
  unavailableReason: 20,

  // Only a leader writes the following, for defined resources. Servers reject them from clients, like any unknown tag.

  /** In place of a `command`, or for a timer: u64 resource, and what its handlers did (a `HandlerOutcome`). */
  outcome: 32,
  /** In place of a condition of a transaction: u64 resource, varint base, u8 1 if the condition is met. */
  verdict: 33,
  /** In place of a `transaction`, with the same fields. Its parts may be outcomes and verdicts. */
  preparedTransaction: 34,
  /**
   * In place of a `create`: string path, string type, and an outcome with the initial values. The outcome is left out if the
   * leader knows a resource at the path.
   */
  preparedCreate: 35,

  // Only a leader writes the following, from revision 2 on, for resources whose state some members can't read.

  /** u64 resource. Members keep its state as bytes, and no call, timer or hook reaches it. */
  suspend: 36,
  /** u64 resource. Ends a suspension. */
  resume: 37,
  /** In place of a forced `delete`, with the same fields. The resource's state machine doesn't hear of it. */
  discard: 38,

  // Only a leader writes the following, from revision 3 on.

  /**
   * In place of an `outcome` whose handler has written to other resources: a `preparedTransaction` of that outcome, and then
   * those writes. Result: that of the outcome.
   */
  outcomeWithWrites: 39,
} as const)

/** Bytes before the operation of a resource: tag and resource. */
export const operationHeaderBytes = 9

/** The resource at a path: u64 resource, string type. */
export interface Creation {
  /** Index of the log entry that created it. */
  readonly id: ResourceId
  readonly type: string
}

/** Encodes the answer that tells a client which resource is at a path. */
export function encodeCreation({ id, type }: Creation): Uint8Array {
  const out = HeapBuffer.allocate(128).writeSafeInteger(id).writeString(type)
  return out.flip().readView(out.remaining)
}

/** @throws any error if the bytes are not an encoded {@link Creation}. */
export function decodeCreation(bytes: Uint8Array): Creation {
  const input = HeapBuffer.wrap(bytes)
  return { id: input.readSafeInteger(), type: input.readString() }
}

/** Encodes the answer to `keys`. */
export function encodeKeys(keys: readonly string[]): Uint8Array {
  const out = HeapBuffer.allocate().writeVarint(keys.length)
  for (const key of keys) out.writeString(key)
  return out.flip().readView(out.remaining)
}

/** @throws anything when the bytes are not a list of keys. */
export function decodeKeys(bytes: Uint8Array): string[] {
  const input = HeapBuffer.wrap(bytes)

  const keys: string[] = []
  for (let count = input.readVarint(); count > 0; count--) keys.push(input.readString())
  return keys
}

const idBytes = /* @__PURE__ */ new Uint8Array(8)
const idView = /* @__PURE__ */ new DataView(idBytes.buffer)

/** An event as the client receives it: u64 resource, then the event that the resource published. */
export function encodeEvent(id: ResourceId, event: Uint8Array | string): Uint8Array {
  // One entry may publish thousands of events, and allocating a `HeapBuffer` for each would cost more than encoding them.
  const bytes = new Uint8Array(8 + event.length)
  writeSafeInteger(idView, 0, id)
  bytes.set(idBytes)
  if (typeof event === 'string') writeLatin1(bytes, 8, event)
  else bytes.set(event, 8)
  return bytes
}

/** Writes the last field of a delete command: the byte 1 if `force` is set, otherwise nothing. */
export function writeForce(out: BufferOutput, force: boolean | undefined): void {
  if (force === true) out.writeUint8(1)
}

/**
 * Reads the optional `force` flag at the end of a delete command.
 * @throws {RangeError} when it is malformed.
 */
export function readForce(input: HeapBuffer): boolean {
  if (input.remaining === 0) return false
  if (input.readUint8() !== 1) throw new RangeError('the force flag of a deletion must be 1')
  return true
}

/** Writes tag and resource, which come before the operation of a resource. */
export function writeOperationHeader(out: BufferOutput, tag: number, id: ResourceId): void {
  out.writeUint8(tag).writeSafeInteger(id)
}

/** The resource of the operation at `start`, or any number when the bytes are malformed. */
export function operationResource(bytes: Uint8Array, start: number): ResourceId {
  return resourceAt(bytes, start + 1)
}

/** The resource that has published an event of {@link encodeEvent}. */
export function eventResource(bytes: Uint8Array): ResourceId {
  return resourceAt(bytes, 0)
}

/** Reads without a DataView, because this runs for every command and event. */
function resourceAt(bytes: Uint8Array, at: number): ResourceId {
  const low = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
  const high = bytes[at + 4]! | (bytes[at + 5]! << 8) | (bytes[at + 6]! << 16) | (bytes[at + 7]! << 24)
  return (high >>> 0) * 0x1_0000_0000 + (low >>> 0)
}
