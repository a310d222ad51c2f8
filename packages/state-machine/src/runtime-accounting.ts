import type { MemoryCount } from './memory-use.ts'
import type { AccountVisitor, MemoryAccount } from './quota.ts'

/** Estimates of the memory of a runtime, which may differ between servers. */
export interface RuntimeAccounting {
  /**
   * An ever-growing estimate of work that the sizes of commands do not show, such as timers, in equivalent command
   * bytes. The faster it grows, the sooner the server measures the memory again.
   */
  readonly backgroundBytes?: number
  /**
   * Estimates the bytes of memory that the state and the timers take. The server runs the generator between entries, and may
   * abandon it. Servers may get different numbers. Without this method, the state is not limited by the memory of the
   * members.
   * @param isShort whether memory is low, so that the runtime should drop its caches.
   * @param visit called once for each resource.
   */
  countMemory?(isShort: boolean, visit?: AccountVisitor): MemoryCount
  /** The memory usage record of a resource, or undefined if there is no resource with this id. */
  memoryAccount?(id: number): MemoryAccount | undefined
  /** An encoded command that makes a resource reduce its spare memory to `maxBytes`. Undefined if it has none. */
  trimCommand?(id: number, maxBytes: number): Uint8Array | undefined
}
