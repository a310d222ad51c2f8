import type { ReadOptions } from '@copycat/core'
import { checkKeyLength, isSameValue, opaqueBytes, opaqueText, type PublishedChange } from '@copycat/kit'
import { GetVersioned } from './map-operations.ts'
import { readPages, type SendQuery } from './map-pages.ts'

/** The keys of a map that a listener, a watch or a local copy is about. */
export interface Selection {
  /** The topic on which the map publishes their changes. Changes of other keys may arrive too. */
  readonly topic: string
  /** Set if the keys of a sorted map are selected by this prefix. */
  readonly prefix?: string
  /** Orders the keys in a local copy. */
  readonly rankOf?: (key: string) => string
  /** Set if exactly one key is selected. The server can then filter the change history by this key. */
  readonly key?: string
  readonly includes: (change: PublishedChange) => boolean
  /** Reads the current values, as changes of type `set`. */
  readonly state: (send: SendQuery, options: ReadOptions) => AsyncIterable<PublishedChange>
}

export const allKeys: Selection = Object.freeze({
  topic: '',
  includes: () => true,
  state: (send: SendQuery, options: ReadOptions) => changesOfPages(readPages(send, 'versions', options)),
})

export function oneKey(bytes: Uint8Array): Selection {
  const key = opaqueText(checkKeyLength(bytes))
  return {
    topic: key,
    key,
    includes: (change) => isSameValue(opaqueText(change[2]), key),
    async *state(send, options) {
      const present = await send(new GetVersioned(key), GetVersioned.codec.decodeResult, options)
      if (present !== undefined) yield ['set', present.version, bytes, opaqueBytes(present.value), undefined]
    },
  }
}

/** Turns pages with the content `versions` into changes of type `set`. */
export async function* changesOfPages(pages: AsyncIterable<Uint8Array[]>): AsyncGenerator<PublishedChange, void, undefined> {
  for await (const fields of pages)
    for (let index = 0; index < fields.length; index += 3)
      yield ['set', Number(opaqueText(fields[index]!)), fields[index + 1]!, fields[index + 2], undefined]
}
