import { buggify } from '@copycat/utils/instruments'
import { realClocks } from './real-timers.ts'

// V8 collects the whole heap after about 64 MB of new buffers (nodejs/node#61967), which stalls an application with a large
// heap. Buffers that are freed don't count. Freeing detaches a buffer, so a late reader finds no bytes, and never another's.
//
// But the first detached buffer turns off an optimization of V8 for good, in the whole thread, and the application's own loops
// over typed arrays then take half as long again. So freeing begins only when buffers arrive fast enough to cause collections.

/** Smaller buffers are left to the garbage collector, which is cheaper for them. */
const minFreedBytes = 4096

/** Freeing begins when 64 MiB have arrived beyond a harmless rate of 2 MiB a second, which takes 32 seconds to carry them off. */
const harmlessBytesPerMilli = 2_100
const maxBacklogMillis = 32_000

/**
 * When a leaky bucket of the bytes that were left to the garbage collector will be empty. It belongs to the thread, as the
 * optimization does, and is `Infinity` once it has overflowed, because the optimization doesn't come back.
 */
let emptyAt = 0

const disposable = new WeakSet<Uint8Array>()

/**
 * Frees the whole buffer behind `bytes`, and leaves every view of it empty. Only its sole owner may call this, once nothing reads
 * from it any more, including a socket or a file. Until large buffers arrive at a high rate, it leaves them to the collector.
 * @experimental
 */
export function freeBytes({ buffer }: Uint8Array): void {
  if (freesEverything(buffer) || overflowsWith(buffer)) (buffer as ArrayBuffer).transfer(0)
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
  return buffer.byteLength >= minFreedBytes || freesEverything(buffer)
}

/** The simulator does, to find late readers. */
function freesEverything({ byteLength }: ArrayBufferLike): boolean {
  return byteLength > 0 && buggify('free-bytes.of-any-size')
}

function overflowsWith({ byteLength }: ArrayBufferLike): boolean {
  if (byteLength < minFreedBytes) return false

  // The collector works in real time, whatever the context's clock shows, and no result depends on whether a buffer is freed.
  const now = realClocks().monotonic()
  emptyAt = Math.max(emptyAt, now) + byteLength / harmlessBytesPerMilli
  if (emptyAt > now + maxBacklogMillis) emptyAt = Infinity
  return emptyAt === Infinity
}
