import { buggify } from '@copycat/utils/instruments'

// V8 collects the whole heap after about 64 MB of new buffers (nodejs/node#61967), which stalls an application with a large
// heap. Buffers that are freed don't count. Freeing detaches a buffer, so a late reader finds no bytes, and never another's.

/** Smaller buffers are left to the garbage collector, which is cheaper for them. */
const minFreedBytes = 4096

const disposable = new WeakSet<Uint8Array>()

/**
 * Frees the whole buffer behind `bytes`, and leaves every view of it empty. Only its sole owner may call this, once nothing reads
 * from it any more, including a socket or a file.
 * @experimental
 */
export function freeBytes(bytes: Uint8Array): void {
  if (isWorthFreeing(bytes)) (bytes.buffer as ArrayBuffer).transfer(0)
}

/**
 * Gives up the whole buffer behind `bytes`: the one consumer that gets this very view may free it after use.
 * @experimental
 */
export function markDisposable(bytes: Uint8Array): Uint8Array {
  if (isWorthFreeing(bytes)) disposable.add(bytes)
  return bytes
}

/**
 * Whether the producer of `bytes` has given them up, so that their consumer may call {@link freeBytes} when it is done.
 * @experimental
 */
export function isDisposable(bytes: Uint8Array): boolean {
  return disposable.has(bytes)
}

function isWorthFreeing({ buffer }: Uint8Array): boolean {
  return buffer.byteLength >= minFreedBytes || (buggify('free-bytes.of-any-size') && buffer.byteLength > 0)
}
