/** A stream of random numbers for one purpose. Streams are independent: drawing from one does not change another. */
export interface Random {
  /** Uniform in [0, 1). */
  float(): number
  /** Uniform integer in [0, below); `below` is at most 2^32. */
  integer(below: number): number
  /** `length` random bytes. */
  bytes(length: number): Uint8Array
}

/** A timer that has not fired yet. */
export interface Timer {
  /** After this returns the callback does not start. Cancelling twice, or after firing, does nothing. */
  cancel(): void
}

/** A named diagnostics channel; on Node.js one of `node:diagnostics_channel`. */
export interface Channel {
  /** Whether anybody listens. If not, callers should skip building the message. */
  readonly hasSubscribers: boolean
  /** Passes the message to all subscribers, synchronously. */
  publish(message: unknown): void
}

/** The processes that this one can observe through its kernel. */
export interface LocalProcesses {
  /** Equal only for processes that share a running kernel and its process ids. */
  readonly scope: string
  /** Tells this process from all others in the scope, also from earlier ones with its id. */
  readonly self: string
  /**
   * Whether the kernel confirms that the process in this scope whose `self` is `id` has exited, and has left no child process
   * running in its process group. False if in doubt.
   */
  hasExited(id: string): boolean
}

/**
 * The only source of time, timers, randomness and serial execution. Product code reads no clock, sets no timer and draws no
 * random number elsewhere, so that the simulator can replace them with virtual ones.
 *
 * The callbacks of one context never overlap. A callback never runs inside the call that registers it. If a callback throws, the
 * others still run, and the error goes to the owner of the context. `timer` and `nextTurn` callbacks work for many callers, so
 * they do not inherit the async context (`AsyncLocalStorage`) of the code that schedules them. `execute` callbacks do inherit it.
 */
export interface Context {
  /** Milliseconds on a clock that never goes back, with a fraction. Its zero is arbitrary. */
  monotonic(): number
  /** Milliseconds since 1970, for display and for the bootstrap of a cluster. It may jump. */
  wall(): number
  /**
   * Total milliseconds for which the machine has been suspended. Only differences are meaningful. Not available on every
   * platform. Without it, a suspended machine looks like a step of the wall clock.
   */
  suspended?(): number | undefined
  /**
   * Milliseconds of processor time that this thread has used, or the whole process where the runtime cannot tell threads apart.
   * Only differences are meaningful. It costs a system call, and is not available on every platform.
   */
  cpuTime?(): number | undefined
  /**
   * Bytes of memory that this thread may use: the heap limit or the container's limit, whichever is lower. Undefined: unknown.
   */
  memoryLimit?(): number | undefined
  /** Names this process for display: its host and its id, as in `web-1/4711`. Not available on every platform. */
  processName?(): string | undefined
  /** Not available on every platform. */
  localProcesses?(): LocalProcesses | undefined
  /** The random stream of this name. */
  random(stream: string): Random
  /** Calls `callback` once {@link monotonic} has reached `at`; as soon as possible if that time has passed. */
  timer(at: number, callback: () => void): Timer
  /** Calls `callback` after the pending I/O of this event loop turn (`setImmediate`). Use it to flush a batch. */
  nextTurn(callback: () => void): void
  /** Calls `callback` as a microtask: after the code that runs now, and after the microtasks that were queued before. */
  execute(callback: () => void): void
  /** CRC-32 (IEEE 802.3, as zlib's) of `bytes`, continued from `seed`; an unsigned 32-bit integer. */
  checksum(bytes: Uint8Array, seed?: number): number
  /** The diagnostics channel `name`. */
  channel(name: string): Channel
  /**
   * @internal A test's clock may skip idle periods, while `monotonic` stands still so that no heartbeat is missed. This clock
   * includes those periods, and logged time follows it.
   */
  readonly '~elapsed'?: Pick<Context, 'monotonic' | 'timer'> | undefined
  /** @internal Like `timer`, for one that the application waits for. A test's clock skips no time while it is pending. */
  '~awaitedTimer'?(at: number, callback: () => void): Timer
}
