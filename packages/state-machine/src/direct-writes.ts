import { type BufferOutput, HeapBuffer } from '@copycat/buffer'

// A codec's `encode` and an iterator's `next` return new arrays, which the next layer of a snapshot only copies behind a header.
// So much garbage makes V8 collect the whole heap. The functions made here can also write directly into their caller's buffer.
// That shortcut is a property of the function, so code that wraps or replaces the function is never bypassed.

/** Appends the next chunk to `out`, or returns false if there is none left. */
type WriteChunk = (out: HeapBuffer) => boolean
type WriteValue<V> = (out: BufferOutput, value: V) => void

type Step = IteratorResult<Uint8Array>
type Next = (() => Step) & { readonly '~write'?: WriteChunk; readonly '~borrow'?: () => Step }
type Take = (chunks: { readonly next: Next }) => Step
type Encode<V> = ((value: V) => Uint8Array) & { readonly '~write'?: WriteValue<V> }

/** Buffers start small, because a server may have a million small states. */
const initialBytes = 256

/** A buffer for writing one thing after another, each as if into a new buffer. */
export class ScratchBuffer {
  private out: HeapBuffer | undefined

  /** Discards what was written, and returns the buffer to write to. */
  begin(): HeapBuffer {
    this.out ??= HeapBuffer.allocate(initialBytes)

    // Bytes that a codec skips must be zeros.
    this.out.bytes.fill(0, 0, this.out.position)
    return this.out.clear()
  }

  /** A view of what was written, which is valid until the next {@link begin}. */
  end(): Uint8Array {
    const out = this.out!

    // Only a write grows the buffer, and a codec may have ended with `skip`.
    if (out.position > out.capacity) out.writeUint8(0, out.position - 1)
    return out.bytes.subarray(0, out.position)
  }

  release(): void {
    this.out = undefined
  }
}

/**
 * Creates the `next` method of an iterator over chunks. Each chunk that it returns is the caller's to keep.
 * @param release called if a chunk fails, because `for...of` and `yield*` don't call `return()` on an iterator that has thrown.
 */
export function createNext(writeChunk: WriteChunk, release?: () => void): () => IteratorResult<Uint8Array> {
  const scratch = new ScratchBuffer()

  const write: WriteChunk = (out) => {
    try {
      return writeChunk(out)
    } catch (error) {
      release?.()
      throw error
    }
  }

  const borrow = (): Step => {
    const hasChunk = write(scratch.begin())
    if (hasChunk) return { done: false, value: scratch.end() }

    scratch.release()
    return { done: true, value: undefined }
  }

  const next = (): Step => {
    const step = borrow()
    return step.done === true ? step : { done: false, value: step.value.slice() }
  }

  next['~write'] = write
  next['~borrow'] = borrow
  return next
}

/**
 * Creates the `next` method of an iterator that passes on the chunks of others, so that they can still be borrowed.
 * @param step returns the next chunk, which it must get through `take`.
 */
export function forwardNext(step: (take: Take) => Step): () => Step {
  const next = (): Step => step((chunks) => chunks.next())
  next['~borrow'] = (): Step => step(borrowNextChunk)
  return next
}

/** Takes the next chunk of any iterator. It may be overwritten by the chunk after it. */
export function borrowNextChunk(chunks: { readonly next: Next }): Step {
  const borrow = chunks.next['~borrow']
  return borrow === undefined ? chunks.next() : borrow()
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
    const scratch = new ScratchBuffer()
    write(scratch.begin(), value)
    return scratch.end()
  }

  encode['~write'] = write
  return encode
}

/** Encodes a value with any codec. The result may be a view of `scratch`. */
export function encodeBorrowed<V>(codec: { readonly encode: Encode<V> }, value: V, scratch: ScratchBuffer): Uint8Array {
  const write = codec.encode['~write']
  if (write === undefined) return codec.encode(value)

  write(scratch.begin(), value)
  return scratch.end()
}
