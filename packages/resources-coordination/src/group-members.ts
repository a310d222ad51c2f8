import { EventType, type ReadOptions } from '@copycat/core'
import { type CopySource, type Decoded, type EntryUpdate, LocalCopy, undecodable, type ValueDecoder } from '@copycat/kit'
import type { LogIndex, SessionId } from '@copycat/utils'

/** A member in events and results. Servers do not decode its metadata. */
export type StoredMember = readonly [id: LogIndex, session: SessionId, metadata: Uint8Array]

export const joined: EventType<StoredMember> = new EventType<StoredMember>('joined')
export const left: EventType<StoredMember> = new EventType<StoredMember>('left')

/** A member of a `DistributedGroup`. */
export interface GroupMember<T> {
  /** Index of the log entry with which the member joined. Members with a lower id are older. */
  readonly id: LogIndex
  /** Id of the member's session. */
  readonly session: SessionId
  readonly metadata: T
}

export function decodeMember<T>(decoder: ValueDecoder, [id, session, bytes]: StoredMember): Decoded<GroupMember<T>> {
  const metadata = decoder.decode<T>(bytes, id)
  return metadata === undecodable ? undecodable : { id, session, metadata }
}

/** A local copy of the members of a group. In its changes, `key` is the id of a member that has joined or left. */
export class LocalGroup<T> extends LocalCopy<LogIndex, GroupMember<T>> {
  /** The number of members. */
  get size(): number {
    return this.content.byId.size
  }

  /** Returns the members, the oldest first. */
  members(): GroupMember<T>[] {
    return Array.from(this.content.inOrder(), ({ value }) => value)
  }
}

/** Tells a local copy how to read the members of a group, and how to turn join and leave events into updates. */
export function groupSource<T>(
  decoder: ValueDecoder,
  read: (options: ReadOptions) => Promise<readonly StoredMember[]>,
): CopySource<LogIndex, GroupMember<T>> {
  const update = (type: 'set' | 'delete', stored: StoredMember): EntryUpdate<LogIndex, GroupMember<T>> => ({
    id: String(stored[0]),
    type,
    version: stored[0],
    decode: () => {
      const member = decodeMember<T>(decoder, stored)
      return member === undecodable ? undecodable : [member.id, member]
    },
  })

  return {
    topic: '',
    rankOf: Number,
    updateOf: (event) => {
      const joining = joined.match(event)
      if (joining !== undefined) return update('set', joining.value)

      const leaving = left.match(event)
      return leaving && update('delete', leaving.value)
    },
    async *state(options) {
      for (const member of await read(options)) yield update('set', member)
    },
  }
}
