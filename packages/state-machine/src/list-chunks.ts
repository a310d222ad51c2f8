import type { Serializer } from '@copycat/serializer'

/** A chunk ends with the first item that reaches this size, in bytes. */
// Decides the state hash.
const chunkBytes = 32 * 1024

/**
 * Encodes items as snapshot chunks of about 32 KiB. Each chunk is encoded lazily, when the caller iterates.
 * @param plain turns an item into a value that the serializer takes.
 * @param bytesOf estimates the size of that value.
 * @default the value is encoded an extra time to measure it
 */
export function* listChunks<T, Plain = T>(
  items: readonly T[],
  serializer: Pick<Serializer, 'encode'>,
  plain: (item: T) => Plain = (item) => item as unknown as Plain,
  bytesOf: (value: Plain) => number = (value) => serializer.encode(value).length,
): Generator<Uint8Array, undefined, undefined> {
  for (let index = 0; index < items.length;) {
    const list: Plain[] = []
    for (let bytes = 0; index < items.length && bytes < chunkBytes; index++) {
      list.push(plain(items[index]!))
      bytes += bytesOf(list.at(-1)!)
    }
    yield serializer.encode(list)
  }
}
