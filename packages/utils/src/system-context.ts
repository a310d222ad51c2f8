import { linuxProcesses } from '#linux-processes'
import { scheduleWithoutAsyncContext } from './async-context.ts'
import { checksumTable } from './checksum.ts'
import type { Channel, Context, LocalProcesses, Random, Timer } from './context.ts'
import { type Logger, loggerOf, type LoggerTarget, warningLogger } from './logger.ts'
import { checkOptions, type OptionRules } from './option-checks.ts'
import { type RealTimers, realTimers } from './real-timers.ts'

/** Parts of Node.js that a browser lacks. They are looked up at run time, so that a bundle needs none of them. */
interface Builtins {
  readonly checksum: ((bytes: Uint8Array, seed?: number) => number) | undefined
  readonly channel: ((name: string) => Channel) | undefined
  /** Seconds since the machine started, with the time for which it was suspended. */
  readonly uptime: (() => number) | undefined
}

/**
 * Options of {@link SystemContext}.
 * @inline
 */
export interface SystemContextOptions {
  /**
   * Gets the errors that callbacks throw.
   * @default a logger on `process.emitWarning`
   */
  readonly logger?: LoggerTarget
}

/**
 * The {@link Context} with the clocks, timers and randomness of the system. Works in Node.js and in browsers. The fake timers of
 * a test have no effect on it. Its timers and turns run in an empty async context.
 *
 * If a test installs fake timers before it imports Copycat, the real ones can't be found, which is reported as
 * `COPYCAT_FAKE_TIMERS`.
 */
export class SystemContext implements Context {
  private readonly logger: Logger
  private readonly builtins: Builtins = loadBuiltins()
  private readonly timers: RealTimers = realTimers()

  /** @throws {CopycatError} `COPYCAT_FAKE_TIMERS` if the real timers cannot be found. */
  constructor(options: SystemContextOptions = {}) {
    checkOptions(options, { logger: true } satisfies OptionRules<SystemContextOptions>, 'new SystemContext(options)')
    this.logger = loggerOf(options.logger ?? warningLogger(), '')
  }

  monotonic(): number {
    return this.timers.monotonic()
  }

  wall(): number {
    return this.timers.wall()
  }

  suspended(): number | undefined {
    // The monotonic clock stops while the machine is suspended; the uptime does not.
    return this.builtins.uptime === undefined ? undefined : this.builtins.uptime() * 1_000 - this.timers.monotonic()
  }

  cpuTime(): number | undefined {
    const host: { threadCpuUsage?(): { user: number; system: number } } = globalThis.process ?? {}
    try {
      const usage = host.threadCpuUsage?.()
      return usage === undefined ? undefined : (usage.user + usage.system) / 1_000
    } catch {
      // Some runtimes have this function only as a stub that throws.
      return undefined
    }
  }

  memoryLimit(): number | undefined {
    const v8 = load('node:v8') as { getHeapStatistics: () => { heap_size_limit: number } } | undefined
    const os = load('node:os') as { totalmem: () => number } | undefined

    // Bun's heap has no fixed limit, so use the machine's memory. Without a container limit, `constrainedMemory` returns
    // undefined, 0 or a huge number, depending on the Node.js version.
    const heap = globalThis.process?.versions?.['bun'] === undefined ? v8?.getHeapStatistics().heap_size_limit : os?.totalmem()
    const limits = [heap ?? 0, globalThis.process?.constrainedMemory?.() ?? 0].filter((bytes) => bytes > 0 && bytes < 2 ** 53)
    return limits.length === 0 ? undefined : Math.min(...limits)
  }

  processName(): string | undefined {
    const os = load('node:os') as { hostname: () => string } | undefined
    try {
      return os === undefined ? undefined : `${os.hostname()}/${globalThis.process.pid}`
    } catch {
      // Deno needs a permission to read the host name.
      return undefined
    }
  }

  localProcesses(): LocalProcesses | undefined {
    return linuxProcesses()
  }

  random(_stream?: string): Random {
    return systemRandom
  }

  timer(at: number, callback: () => void): Timer {
    const { setTimeout, clearTimeout } = this.timers
    // Longer delays overflow setTimeout's 32 bits and would fire at once.
    const delay = Math.min(Math.max(0, Math.ceil(at - this.timers.monotonic())), 0x7fffffff)
    const fire = (): void => {
      if (this.timers.monotonic() < at) rearmed = this.timer(at, callback)
      else this.run(callback)
    }
    const handle = scheduleWithoutAsyncContext(() => setTimeout(fire, delay))
    let rearmed: Timer | undefined

    return {
      cancel() {
        clearTimeout(handle)
        rearmed?.cancel()
      },
    }
  }

  nextTurn(callback: () => void): void {
    const { setImmediate, setTimeout } = this.timers
    const run = (): void => this.run(callback)
    scheduleWithoutAsyncContext(() => (typeof setImmediate === 'function' ? setImmediate(run) : setTimeout(run, 0)))
  }

  execute(callback: () => void): void {
    // Use a promise instead of `queueMicrotask`, which Jest's fake timers also replace.
    void resolved.then(() => this.run(callback))
  }

  checksum(bytes: Uint8Array, seed = 0): number {
    return this.builtins.checksum === undefined ? checksumTable(bytes, seed) : this.builtins.checksum(bytes, seed)
  }

  channel(name: string): Channel {
    return this.builtins.channel?.(name) ?? silentChannel
  }

  private run(callback: () => void): void {
    try {
      callback()
    } catch (error) {
      this.logger.error('a callback threw an error', error)
    }
  }
}

const resolved = /* @__PURE__ */ Promise.resolve()

const systemRandom: Random = {
  float: () => Math.random(),
  integer: (below) => Math.floor(Math.random() * below),
  bytes: randomBytes,
}

/** Fills the array in chunks, because `crypto.getRandomValues` accepts at most 64 KiB per call. */
function randomBytes(length: number): Uint8Array {
  const bytes = new Uint8Array(length)
  for (let offset = 0; offset < length; offset += 65_536) crypto.getRandomValues(bytes.subarray(offset, offset + 65_536))
  return bytes
}

const silentChannel: Channel = { hasSubscribers: false, publish() {} }

function load(id: string): unknown {
  return globalThis.process?.getBuiltinModule?.(id)
}

function loadBuiltins(): Builtins {
  const zlib = load('node:zlib') as { crc32?: (bytes: Uint8Array, seed?: number) => number } | undefined
  const diagnostics = load('node:diagnostics_channel') as { channel: (name: string) => Channel } | undefined
  const os = load('node:os') as { uptime: () => number } | undefined

  // Use the uptime only on Linux. On other systems it follows the wall clock, so it cannot reveal a suspension.
  const isLinux = globalThis.process?.platform === 'linux'
  return { checksum: zlib?.crc32, channel: diagnostics?.channel, uptime: isLinux ? os?.uptime : undefined }
}
