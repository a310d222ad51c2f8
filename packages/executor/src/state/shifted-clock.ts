/** Milliseconds. A little over 400 days, so that every field of a date changes. */
const shift = 400 * 86_400_000 + 3_661_001

/** Calls `create` while `Date.now()` and `new Date()` give a time far from the real one. For development and tests. */
export function withShiftedClock<T>(create: () => T): T {
  const real = globalThis.Date
  // Whoever keeps a reference to the replacement gets the real time afterwards.
  let offset = shift
  const now = (): number => real.now() + offset
  const shifted = new Proxy(real, {
    get: (target, key): unknown => (key === 'now' ? now : Reflect.get(target, key)),
    construct: (target, values, newTarget) =>
      Reflect.construct(target, values.length === 0 ? [now()] : values, newTarget) as object,
  })

  Reflect.set(globalThis, 'Date', shifted)
  try {
    return create()
  } finally {
    offset = 0
    Reflect.set(globalThis, 'Date', real)
  }
}
