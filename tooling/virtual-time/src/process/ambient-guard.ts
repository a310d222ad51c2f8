import { SystemContext } from '@copycat/utils'

type Ambient = (...values: unknown[]) => unknown

/** Functions that simulated code must not call: name, object and property. */
const forbidden: readonly (readonly [name: string, object: object, property: string])[] = [
  ['Math.random', Math, 'random'],
  ['Date.now', Date, 'now'],
  ['setTimeout', globalThis, 'setTimeout'],
  ['setInterval', globalThis, 'setInterval'],
  ['performance.now', performance, 'now'],
  ['crypto.getRandomValues', crypto, 'getRandomValues'],
  ['crypto.randomUUID', crypto, 'randomUUID'],
  // `SystemContext` saved these two functions at import, before they could be replaced, so its methods are replaced too.
  ['SystemContext.monotonic', SystemContext.prototype, 'monotonic'],
  ['SystemContext.timer', SystemContext.prototype, 'timer'],
]

/** Reports a forbidden call and throws. @param trap the function that was called; the reported stack begins at its caller. */
type Reporter = (name: string, trap: Ambient) => never

/**
 * Replaces the clock, timers and randomness of the process by functions that throw, while a run uses the thread. A run that used
 * them would not be reproducible.
 * @param onCall gets the name of the function and the stack of the caller, before the caller gets the error.
 * @returns a function that restores the originals.
 */
export function forbidAmbientCalls(onCall: (name: string, stack: string) => void): () => void {
  const report: Reporter = (name, trap) => {
    const error = new Error(`${name} would make the run unrepeatable: take time and random numbers from the Context`)
    Error.captureStackTrace(error, trap)
    onCall(name, error.stack?.split('\n').slice(1).join('\n') ?? '')
    throw error
  }

  const restorers = forbidden.map(([name, object, property]) => {
    const trap: Ambient = () => report(name, trap)
    return replace(object, property, trap)
  })
  restorers.push(replace(globalThis, 'Date', dateWithoutClock(report)))
  return () => {
    for (const restore of restorers) restore()
  }
}

/** A `Date` class that works as usual, but throws where it would read the clock. */
function dateWithoutClock(report: Reporter): DateConstructor {
  const apply: Ambient = () => report('Date()', apply)
  const construct = (target: DateConstructor, values: unknown[], newTarget: Ambient): object =>
    values.length === 0 ? report('new Date()', construct as Ambient) : (Reflect.construct(target, values, newTarget) as object)
  return new Proxy<DateConstructor>(Date, { apply, construct })
}

function replace(object: object, property: string, value: unknown): () => void {
  const original = Object.getOwnPropertyDescriptor(object, property)
  Object.defineProperty(object, property, { value, configurable: true, writable: true })
  return () => {
    if (original === undefined) Reflect.deleteProperty(object, property)
    else Object.defineProperty(object, property, original)
  }
}
