/** Milliseconds. A little over 400 days, so that every field of a date changes. */
const shift = 400 * 86_400_000 + 3_661_001

/** Calls `create` while `Date` and `Temporal.Now` give a time far from the real one. For development and tests. */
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
  const restoreTemporal = 'Temporal' in globalThis ? replaceTemporalClock(now) : undefined
  try {
    return create()
  } finally {
    offset = 0
    Reflect.set(globalThis, 'Date', real)
    restoreTemporal?.()
  }
}

/** Replaces the functions one by one, because code may hold `Temporal.Now` itself. Returns a function that puts them back. */
function replaceTemporalClock(now: () => number): () => void {
  const { Now } = Temporal
  const originals = Object.getOwnPropertyDescriptors(Now)
  const instant = (): Temporal.Instant => Temporal.Instant.fromEpochMilliseconds(now())
  const zoned = (zone: Temporal.TimeZoneLike = Now.timeZoneId()): Temporal.ZonedDateTime => instant().toZonedDateTimeISO(zone)

  Object.assign(Now, {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainTime(),
  })
  return () => void Object.defineProperties(Now, originals)
}
