import type { StateMachine } from '@copycat/state-machine'
import { HaltError } from '@copycat/state-machine/runtime'

type Ambient = (this: unknown, ...values: unknown[]) => unknown

const clock = 'Use commit.timeOfDay for dates, commit.time for durations.'
const chance =
  'Generate the random value on the client and send it in the command, or derive it from c.index (in a class: commit.index).'
const later = 'Use executor.schedule.'
const outside = 'Handlers must not do I/O. Do it on the client and send the result in the command.'
const locale = 'The result depends on the locale. Compare code units, or format on the client.'
const zone = 'The result depends on the time zone. Use Date.UTC(), toISOString() and methods such as getUTCHours().'
const collector = 'The garbage collector runs at different times on each server. Keep an ordinary reference.'

/** Methods of `Date` that work in local time. Seconds and milliseconds are the same in every time zone. */
const localTimeMethods = [
  ...['Year', 'FullYear', 'Month', 'Date', 'Hours', 'Minutes'].flatMap((unit) => [`get${unit}`, `set${unit}`]),
  ...['getDay', 'getTimezoneOffset', 'toString', 'toDateString', 'toTimeString'],
]

const intlClasses = [
  ...['Collator', 'DateTimeFormat', 'DisplayNames', 'DurationFormat', 'ListFormat', 'NumberFormat', 'PluralRules'],
  ...['RelativeTimeFormat', 'Segmenter'],
]

const temporalClocks = ['instant', 'plainDateISO', 'plainDateTimeISO', 'plainTimeISO', 'zonedDateTimeISO']

const temporalClasses = [
  ...['Duration', 'Instant', 'PlainDate', 'PlainDateTime', 'PlainMonthDay', 'PlainTime', 'PlainYearMonth'],
  'ZonedDateTime',
]

/**
 * Functions whose results differ between machines: the path of the object below `globalThis`, the property, and what to do
 * instead.
 */
const forbidden: readonly (readonly [object: string, property: string, advice: string])[] = [
  ['Date', 'now', clock],
  ['performance', 'now', clock],
  ['process.hrtime', 'bigint', clock],
  ['process', 'hrtime', clock],
  ['process', 'uptime', clock],
  ['Math', 'random', chance],
  ['crypto', 'randomUUID', chance],
  ['crypto', 'getRandomValues', chance],
  ['', 'setTimeout', later],
  ['', 'setInterval', later],
  ['', 'setImmediate', later],
  ['', 'queueMicrotask', later],
  ['process', 'nextTick', later],
  ['', 'fetch', outside],
  ['process', 'cwd', outside],
  ['process', 'memoryUsage', outside],
  ['String.prototype', 'localeCompare', locale],
  ['String.prototype', 'toLocaleLowerCase', locale],
  ['String.prototype', 'toLocaleUpperCase', locale],
  ['Number.prototype', 'toLocaleString', locale],
  ['BigInt.prototype', 'toLocaleString', locale],
  ['Array.prototype', 'toLocaleString', locale],
  ['Date.prototype', 'toLocaleString', locale],
  ['Date.prototype', 'toLocaleDateString', locale],
  ['Date.prototype', 'toLocaleTimeString', locale],
  ...intlClasses.map((name) => ['Intl', name, locale] as const),
  ...localTimeMethods.map((name) => ['Date.prototype', name, zone] as const),
  ...temporalClocks.map((name) => ['Temporal.Now', name, clock] as const),
  ['Temporal.Now', 'timeZoneId', 'Each server has its own time zone. Name the zone that you mean.'],
  ...temporalClasses.map((name) => [`Temporal.${name}.prototype`, 'toLocaleString', locale] as const),
  ['', 'WeakRef', collector],
  ['', 'FinalizationRegistry', collector],
]

/** A property whose value is replaced while a handler runs. */
interface Replacement {
  readonly object: Record<string, unknown>
  readonly property: string
  readonly original: unknown
  readonly guarded: unknown
}

/**
 * Fails handlers that use nondeterministic APIs: clocks, random numbers, timers, I/O, the locale, the time zone. For development
 * and tests. It replaces these functions only from {@link enter} to {@link leave}. Handlers are synchronous, so no other code
 * sees that. It cannot see `process.env`, promises, or what a handler imports from modules of Node.js.
 *
 * Once a handler has used such a function, the server halts, even if the handler caught the error: the other servers would have
 * diverged from it. With `warn`, the call goes through instead, since it may be as harmless as the timestamp of a log line.
 */
export class DeterminismGuard {
  /** Describes the handler that runs now. Undefined when none runs. */
  private running: string | undefined
  private violation: HaltError | undefined
  private isInstalled = false
  /** The guarded versions of the forbidden functions. Cached, because creating them takes much longer than installing them. */
  private replacements: readonly Replacement[] | undefined
  private readonly warn: ((message: string) => void) | undefined
  private readonly warnedSites = new Set<string>()
  /** These wait until the handler has returned, because the logger reads the clock too. */
  private readonly warnings: string[] = []

  /** @param warn called once for each call site, instead of halting the server. */
  constructor(warn?: (message: string) => void) {
    this.warn = warn
  }

  /**
   * A handler begins: forbidden functions throw from now on.
   * @param running describes it, as in `the handler of 'put'`.
   */
  enter(running: string): void {
    if (!this.isInstalled) {
      // The application may have replaced a function since the last handler, for example with a fake timer.
      if (this.replacements?.every(isCurrent) !== true) this.replacements = this.makeReplacements()
      for (const { object, property, guarded } of this.replacements) object[property] = guarded
      this.isInstalled = true
    }
    this.running = running
  }

  /**
   * The handler has ended: the functions are the originals again.
   * @throws {HaltError} when it has used a forbidden function.
   */
  leave(): void {
    this.running = undefined
    if (this.isInstalled) for (const { object, property, original } of this.replacements!) object[property] = original
    this.isInstalled = false

    if (this.violation !== undefined) this.rethrow()
    for (const warning of this.warnings.splice(0)) this.warn?.(warning)
  }

  private makeReplacements(): Replacement[] {
    const date = this.dateWithoutClock()
    return [
      ...forbidden.flatMap(([place, property, advice]) => {
        const name = place === '' ? `${property}()` : `${place}.${property}()`
        return createReplacement(place, property, (original) => this.guard(original, name, advice))
      }),
      ...createReplacement('', 'Date', () => date),
      // Libraries recognise a date by `value.constructor === Date`.
      ...createReplacement('Date.prototype', 'constructor', (original) => (original === (Date as unknown) ? date : original)),
    ]
  }

  /**
   * Wraps a function so that it throws inside handlers. Outside of them it calls the original, because a handler may have stored
   * it.
   */
  private guard(original: Ambient, name: string, advice: string): Ambient {
    const apply = (target: Ambient, self: unknown, values: unknown[]): unknown => {
      if (this.running !== undefined && !(name === 'process.nextTick()' && this.isPrinting()))
        this.reportViolation(name, advice, apply)
      return Reflect.apply(target, self, values)
    }

    const construct = (target: Ambient, values: unknown[], newTarget: Ambient): object => {
      if (this.running !== undefined) this.reportViolation(`new ${name}`, advice, construct)
      return Reflect.construct(target, values, newTarget) as object
    }

    return new Proxy(original, { apply, construct })
  }

  private rethrow(): never {
    const error = this.violation!
    this.violation = undefined
    throw error
  }

  /** Whether Node.js is writing to the console: handlers may print, because that changes no state. */
  private isPrinting(): boolean {
    const { running } = this
    const { stackTraceLimit } = Error

    // Formatting the stack may call forbidden functions itself, such as process.cwd().
    this.running = undefined
    // There are many frames of streams between the console and this function.
    Error.stackTraceLimit = 50
    const { stack } = new Error()

    Error.stackTraceLimit = stackTraceLimit
    this.running = running
    return stack?.includes('node:internal/console/') === true
  }

  private reportViolation(name: string, advice: string, by: (...values: never[]) => unknown): void {
    const { running } = this
    // Making the error may call forbidden functions itself.
    this.running = undefined
    const place = new Error()
    Error.captureStackTrace(place, by)

    const line = /^\s*at (.*)$/m.exec(place.stack ?? '')?.[1]
    const site = line === undefined ? name : `${name}, at ${line}`
    const message = `${running} used ${site}, which differs from server to server. ${advice}`

    if (this.warn !== undefined) {
      if (!this.warnedSites.has(site)) this.warnings.push(`${message} You can ignore this if the call is only for logging.`)
      this.warnedSites.add(site)
      this.running = running
      return
    }

    const error = new HaltError(message)
    Error.captureStackTrace(error, by)
    this.violation ??= error
    this.running = running
    throw error
  }

  /** The `Date` class, without the calls that read the clock or depend on the time zone. */
  private dateWithoutClock(): DateConstructor {
    const apply = (target: DateConstructor): string => {
      if (this.running !== undefined) this.reportViolation('Date()', clock, apply)
      return target()
    }

    const construct = (target: DateConstructor, values: unknown[], newTarget: Ambient): object => {
      if (values.length === 0 && this.running !== undefined) this.reportViolation('new Date()', clock, construct)
      if (values.length > 1 && this.running !== undefined) this.reportViolation('new Date(year, month)', zone, construct)
      return Reflect.construct(target, values, newTarget) as object
    }

    return new Proxy<DateConstructor>(Date, { apply, construct })
  }
}

function isCurrent({ object, property, original }: Replacement): boolean {
  return object[property] === original
}

/** Describes how to replace one function. Returns an empty list if this platform lacks the function, or it is read-only. */
function createReplacement(place: string, property: string, guard: (original: Ambient) => unknown): Replacement[] {
  // A method is replaced in the prototype that has it, so that no object gains a property.
  for (let object = objectAt(place) ?? null; object !== null; object = Reflect.getPrototypeOf(object)) {
    const descriptor = Object.getOwnPropertyDescriptor(object, property)
    if (descriptor === undefined) continue

    const original: unknown = descriptor.value
    if (descriptor.writable !== true || typeof original !== 'function') break
    return [{ object: object as Record<string, unknown>, property, original, guarded: guard(original as Ambient) }]
  }

  return []
}

function objectAt(place: string): object | undefined {
  let object: unknown = globalThis
  for (const name of place === '' ? [] : place.split('.')) object = (object as Record<string, unknown> | undefined)?.[name]
  return (typeof object === 'object' || typeof object === 'function') && object !== null ? object : undefined
}

/** Whether the machine's own class declares `deterministic`. An inherited value does not count: a subclass adds handlers. */
export function isKnownDeterministic({ constructor: type }: StateMachine): boolean {
  return Object.hasOwn(type, 'deterministic') && (type as typeof StateMachine).deterministic
}
