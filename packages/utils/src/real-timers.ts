import { fakeTimersError } from './errors.ts'

/** The clocks and timers of the system. Browsers demand that the functions are called without `this`. */
export interface RealTimers {
  readonly monotonic: () => number
  readonly wall: () => number
  readonly setTimeout: typeof setTimeout
  readonly clearTimeout: typeof clearTimeout
  /** Browsers have none. */
  readonly setImmediate: typeof setImmediate | undefined
}

/** The real timers, captured at import, because a cluster must keep running when a test later fakes the timers. */
let taken = /* @__PURE__ */ takeTimers()

/** @throws {CopycatError} `COPYCAT_FAKE_TIMERS` if fake timers have hidden the real ones ever since the import. */
export function realTimers(): RealTimers {
  taken ??= takeTimers()
  if (taken === undefined) throw fakeTimersError()
  return taken
}

/** The clocks for code that must not throw, such as a logger. Falls back to the faked clocks if the real ones are unavailable. */
export function realClocks(): Pick<RealTimers, 'monotonic' | 'wall'> {
  return taken ?? { monotonic: () => performance.now(), wall: () => Date.now() }
}

function takeTimers(): RealTimers | undefined {
  // Jest and Vitest may have replaced the globals already, but they leave the modules of Node.js alone.
  const { setTimeout, clearTimeout, setImmediate } = globalThis.process?.getBuiltinModule?.('node:timers') ?? globalThis
  const { performance } = globalThis.process?.getBuiltinModule?.('node:perf_hooks') ?? globalThis
  if (isFake(setTimeout) || isFake(setImmediate)) return undefined

  // `structuredClone` returns a real `Date` even when the global one is faked.
  const RealDate = (globalThis.structuredClone?.(new Date(0)).constructor ?? Date) as DateConstructor
  return { monotonic: performance.now.bind(performance), wall: () => RealDate.now(), setTimeout, clearTimeout, setImmediate }
}

/** Sinon's fakes have a `clock` property. Those of `node:test` are private methods, which shows in their name. */
function isFake(timer: { readonly name: string } | undefined): boolean {
  return timer !== undefined && ('clock' in timer || timer.name.startsWith('bound #'))
}
