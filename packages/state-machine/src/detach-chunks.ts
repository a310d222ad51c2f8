/** Chunks that may still refer to the live state. They don't copy it in advance, because most are only asked for their hash. */
export interface Detachable {
  /** Copies whatever later commands could change. */
  '~detach'(): void
}

/**
 * Makes the chunks of a snapshot independent of later commands. A generator, or views of live bytes, would show those commands,
 * which a restart would then apply twice. `HashedChunks` promise to be independent already, so they stay lazy.
 */
export function detach(chunks: Iterator<Uint8Array> & Partial<Detachable>): Iterator<Uint8Array> {
  if (!('stateHash' in chunks)) return Array.from({ [Symbol.iterator]: () => chunks }, copyChunk).values()

  try {
    chunks['~detach']?.()
  } catch (error) {
    // A captured map costs time and memory until it is released.
    chunks.return?.()
    throw error
  }
  return chunks
}

function copyChunk(chunk: Uint8Array): Uint8Array {
  // The constructor would turn a string or an object into an empty chunk.
  if (Object.prototype.toString.call(chunk) !== '[object Uint8Array]')
    throw new TypeError('snapshot() must return an iterable of Uint8Array chunks')

  return new Uint8Array(chunk)
}
