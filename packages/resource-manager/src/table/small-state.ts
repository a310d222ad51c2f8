import { HeapBuffer } from '@copycat/buffer'
import { latin1FromBytes } from '@copycat/buffer/internal'

/** A small snapshot packed into one string, with one character per byte. Each chunk is preceded by its length as a varint. */
export type SmallState = string

/** Maximum bytes of a {@link SmallState}, so that loading a passivated resource stays quick. */
const maxLength = 4_096

/**
 * Packs the chunks of a snapshot into one string, if they are small enough.
 * @returns the packed state; or, for a larger snapshot, an iterator that still yields all its chunks lazily.
 */
export function packState(chunks: Iterator<Uint8Array>): SmallState | IterableIterator<Uint8Array> {
  const taken: Uint8Array[] = []
  let length = 0
  for (let step = chunks.next(); step.done !== true; step = chunks.next()) {
    taken.push(step.value)
    length += step.value.length
    if (length > maxLength) return rest(taken, chunks)
  }

  const out = HeapBuffer.allocate(length + 8 * taken.length + 1)
  for (const chunk of taken) out.writeVarint(chunk.length).writeBytes(chunk)
  const end = out.position
  return latin1FromBytes(out.flip().readView(end), 0, end)
}

/** The chunks that {@link packState} put together. */
export function* unpackState(state: SmallState): Generator<Uint8Array, void, undefined> {
  const input = HeapBuffer.allocate(state.length).writeLatin1(state).flip()
  while (input.remaining > 0) yield input.readBytes(input.readVarint())
}

function rest(taken: readonly Uint8Array[], chunks: Iterator<Uint8Array>): IterableIterator<Uint8Array> {
  let index = 0
  const iterator: IterableIterator<Uint8Array> = {
    [Symbol.iterator]: () => iterator,
    next: () => {
      if (index >= taken.length) return chunks.next()

      const value = taken[index]!
      index += 1
      return { done: false, value }
    },
    return: () => {
      index = taken.length
      return chunks.return?.() ?? { done: true, value: undefined }
    },
  }
  return iterator
}
