import { doubledSize, Memory, viewOver } from './memory.ts'
import type { Store } from './memory.ts'

/** A large value is mostly followed by a few small fields. Without some spare bytes, they would double the buffer again. */
const largeBytes = 8192
const spareBytes = 1024

/** Stores bytes in an ArrayBuffer. Growing replaces it by a larger one. */
const heapStore: Store = {
  lends: true,
  grownSize: (size, needed) => doubledSize(size, needed < largeBytes ? needed : needed + spareBytes),
  resize(memory, size) {
    const resized = new Uint8Array(size)
    resized.set(memory.bytes.subarray(0, Math.min(size, memory.size)))
    memory.showAll(resized, viewOver(resized), size)
  },
  load() {},
  flush() {},
  close() {},
}

/** Creates memory over `bytes`. They are shared until the memory grows. */
export function heapMemory(bytes: Uint8Array, maxSize: number): Memory {
  return new Memory(heapStore, maxSize, bytes)
}
