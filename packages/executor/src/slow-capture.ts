import type { StateMachineHost } from '@copycat/state-machine/runtime'

/** Milliseconds of processor time from which capturing a state for a snapshot logs a warning. */
const maxCaptureMillis = 100

/** The state machines whose last capture was slow. */
const wasSlow = new WeakSet<object>()

/**
 * Calls `capture`, which captures a state for a snapshot, and warns if that blocks the event loop twice in a row. A single pause
 * is usually the garbage collector's. Built-in classes, which declare `deterministic`, are never blamed.
 */
export function reportSlowCapture<T>(host: StateMachineHost, machine: object, capture: () => T): T {
  const type = machine.constructor
  if (Object.hasOwn(type, 'deterministic')) return capture()

  const begun = host.cpuTime?.() ?? 0
  const captured = capture()
  const millis = (host.cpuTime?.() ?? 0) - begun

  if (millis <= maxCaptureMillis) wasSlow.delete(machine)
  else if (!wasSlow.has(machine)) wasSlow.add(machine)
  else {
    host.warn?.(
      `copying the state of ${type.name} for a snapshot blocked the event loop for ${Math.round(millis)} ms. `
        + 'Keep its large collections in a VersionedMap, which needs no copy',
    )
  }

  return captured
}
