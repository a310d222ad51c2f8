import { type BufferOutput, HeapBuffer } from '@copycat/buffer'

// A codec's `encode` and an iterator's `next` return new arrays, which the next layer of a snapshot only copies behind a header.
// So much garbage makes V8 collect the whole heap. The functions made here can also write directly into their caller's buffer.
// That shortcut is a property of the function, so code that wraps or replaces the function is never bypassed.

/** Appends the next chunk to `out`, or returns false if there is none left. */
type WriteChunk = (out: HeapBuffer) => boolean
type WriteValue<V> = (out: BufferOutput, value: V) => void

type Next = (() => IteratorResult<Uint8Array>) & { readonly '~write'?: WriteChunk }
type Encode<V> = ((value: V) => Uint8Array) & { readonly '~write'?: WriteValue<V> }

/** Buffers start small, because a server may have a million small states. */
const initialBytes = 256

/** Creates the `next` method of an iterator over chunks. Each chunk that it returns is the caller's to keep. */
export function createNext(write: WriteChunk): () => IteratorResult<Uint8Array> {
  let out: HeapBuffer | undefined

  const next = (): IteratorResult<Uint8Array> => {
    out = reuseOrAllocate(out)
    if (write(out)) return { done: false, value: writtenBytes(out).slice() }

    out = undefined
    return { done: true, value: undefined }
  }

  next['~write'] = write
  return next
}

/** Appends the next chunk of any iterator to `out`, or returns false if there is none left. */
export function writeNextChunk(out: HeapBuffer, chunks: { readonly next: Next }): boolean {
  const write = chunks.next['~write']
  if (write !== undefined) return write(out)

  const step = chunks.next()
  if (step.done === true) return false

  out.writeBytes(step.value)
  return true
}

/** Creates the `encode` method of a `ValueCodec`. */
export function createEncode<V>(write: WriteValue<V>): (value: V) => Uint8Array {
  const encode = (value: V): Uint8Array => {
    const out = HeapBuffer.allocate(initialBytes)
    write(out, value)
    return writtenBytes(out)
  }

  encode['~write'] = write
  return encode
}

/** Returns a function that appends a value in the encoding of any codec, after its length as a varint. */
export function createSizedWriter<V>(codec: { readonly encode: Encode<V> }): WriteValue<V> {
  let scratch: HeapBuffer | undefined

  return (out, value) => {
    const write = codec.encode['~write']
    if (write === undefined) return writeSized(out, codec.encode(value))

    scratch = reuseOrAllocate(scratch)
    write(scratch, value)
    writeSized(out, writtenBytes(scratch))
  }
}

function writeSized(out: BufferOutput, bytes: Uint8Array): void {
  out.writeVarint(bytes.length).writeBytes(bytes)
}

function writtenBytes(out: HeapBuffer): Uint8Array {
  // Only a write grows the buffer, and a codec may have ended with `skip`.
  out.writeUint8(0, out.position)
  return out.bytes.subarray(0, out.position)
}

function reuseOrAllocate(used: HeapBuffer | undefined): HeapBuffer {
  if (used === undefined) return HeapBuffer.allocate(initialBytes)

  // Bytes that a codec skips must be zeros, as in a new buffer.
  used.bytes.fill(0, 0, used.position)
  return used.clear()
}
