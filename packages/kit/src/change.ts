import type { Serializer } from '@copycat/serializer'
import type { LogIndex } from '@copycat/utils'
import { EventType } from '@copycat/core'
import { type Opaque, opaqueBytes } from '@copycat/protocol/codecs'

/**
 * How a value changed. `set`: the key had no value before. `update`: it had one. `delete`: somebody deleted it. `expire`: its
 * time to live has run out, or the session that owned it has ended.
 */
export type ChangeType = 'set' | 'update' | 'delete' | 'expire'

/**
 * A change as state machines publish it: type, index of the log entry, key, value, previous value. `null`: there was a previous
 * value, but it did not fit into the event.
 */
export type PublishedChange = readonly [
  type: ChangeType,
  version: LogIndex,
  key: Uint8Array,
  value: Uint8Array | undefined,
  previous: Uint8Array | undefined | null,
]

/**
 * The event by which a resource tells its listeners that a stored value has changed.
 * @experimental
 */
export const changed: EventType<PublishedChange> = new EventType<PublishedChange>('changed')

/**
 * A change as servers store it.
 * @experimental
 */
export interface StoredChange {
  readonly type: ChangeType
  readonly version: LogIndex
  readonly key: string
  readonly value: string | undefined
  readonly previous: string | undefined
}

/**
 * The change that a write makes.
 * @param previous the value before, if there was one.
 * @experimental
 */
export function writtenChange(version: LogIndex, key: string, value: string, previous: string | undefined): StoredChange {
  return { type: previous === undefined ? 'set' : 'update', version, key, value, previous }
}

/**
 * Maximum bytes of key, value and previous value in one event. The maximum entry size bounds the key and the value, but not
 * the previous value: together they could exceed what servers buffer for a client, and the change would be lost. The limit is
 * the same on all members, because they keep the same events.
 */
// Decides replicated state.
const maxChangeBytes = 4 * 1024 * 1024

/**
 * The change as it is published: without its previous value if it would be too large.
 * @experimental
 */
export function publishedChange({ type, version, key, value, previous }: StoredChange): PublishedChange {
  const isTooLarge = key.length + (value?.length ?? 0) + (previous?.length ?? 0) > maxChangeBytes
  const before = isTooLarge && previous !== undefined ? null : optionalBytes(previous)
  return [type, version, opaqueBytes(key), optionalBytes(value), before]
}

/**
 * Decodes bytes that may be missing.
 * @experimental
 */
export function decodedOptional<T>(serializer: Serializer, bytes: Uint8Array | undefined | null): T | undefined {
  return bytes === undefined || bytes === null ? undefined : serializer.readObject<T>(bytes)
}

function optionalBytes(opaque: Opaque | undefined): Uint8Array | undefined {
  return opaque === undefined ? undefined : opaqueBytes(opaque)
}
