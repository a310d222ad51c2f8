import {
  changed,
  type ChangeType,
  type CopySource,
  type EntryUpdate,
  LocalCopy,
  opaqueBytes,
  undecodable,
  type ValueDecoder,
  type Versioned,
} from '@copycat/kit'
import type { ReadOptions } from '@copycat/core'
import type { LogIndex } from '@copycat/utils'

/** A local copy stores entries by id. An atomic value is a single entry, with this id. */
const id = ''

/** A local copy of an atomic value. Its changes have no `key`. */
export class LocalValue<T> extends LocalCopy<undefined, T> {
  /** Returns the value, or `undefined` if there is none. */
  get(): T | undefined {
    return this.content.byId.get(id)?.value
  }
}

/** Tells a local copy how to read the current value and how to turn change events into updates. */
export function valueSource<T>(
  decoder: ValueDecoder,
  read: (options: ReadOptions) => Promise<Versioned | undefined>,
): CopySource<undefined, T> {
  const update = (type: ChangeType, version: LogIndex, bytes: Uint8Array | undefined): EntryUpdate<undefined, T> => ({
    id,
    type,
    version,
    decode: () => {
      const value = decoder.decode<T>(bytes!)
      return value === undecodable ? undecodable : [undefined, value]
    },
  })

  return {
    topic: '',
    updateOf: (event) => {
      const change = changed.match(event)?.value
      return change && update(change[0], change[1], change[3])
    },
    async *state(options) {
      const present = await read(options)
      if (present !== undefined) yield update('set', present.version, opaqueBytes(present.value))
    },
  }
}
