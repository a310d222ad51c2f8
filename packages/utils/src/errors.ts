import { formatValue, truncateValue } from './format-value.ts'
import { type InstanceTest, shareClass } from './shared-class.ts'
import { temporaryCodes } from './temporary-codes.ts'

/**
 * Whether an operation that failed has changed the state. {@link CopycatError.retryable} says whether to send it again.
 * - `not-applied`: the operation has no effect and never will.
 * - `applied`: the operation took effect, or its handler ran and threw. If it is sent again, it happens twice.
 * - `unknown`: the operation may have taken effect, or may still do so.
 */
export type Outcome = 'not-applied' | 'applied' | 'unknown'

/** Longest text of an option's value in a message, in characters. */
const maxDescribedLength = 200

/** Outcome and cause of a {@link CopycatError}. */
export interface CopycatErrorOptions {
  readonly outcome?: Outcome
  readonly cause?: unknown
}

/**
 * Base class of all operational errors. `code` is stable and is sent between processes; messages may change.
 * Recognize one with {@link CopycatError.is} or `instanceof`: both work when two copies of a package are loaded.
 */
export class CopycatError extends Error {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'CopycatError', 'error')

  // Only declared, not defined: defining the fields before assigning them would double the cost of an error.
  declare readonly code: string
  declare readonly outcome: Outcome

  constructor(code: string, message: string, options: CopycatErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.name = new.target.name
    this.code = code
    this.outcome = options.outcome ?? 'unknown'
  }

  /**
   * Whether it is both safe and useful to repeat the same call after a pause: it had no effect, and the cause is temporary, such
   * as an overloaded cluster. It is false for an invalid option, and for every `outcome` other than `not-applied`.
   */
  get retryable(): boolean {
    return this.outcome === 'not-applied' && temporaryCodes.has(this.code)
  }

  /** Whether `error` is a CopycatError, of this or of another copy of the package; with `code`, one of that code. */
  static is(error: unknown, code?: string): error is CopycatError {
    return error instanceof CopycatError && (code === undefined || error.code === code)
  }
}

/**
 * An option is invalid. The error names the option, its value and the rule that it breaks. It is thrown at construction. Its code
 * is `COPYCAT_CONFIGURATION`.
 */
export class ConfigurationError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ConfigurationError')

  readonly option: string
  readonly value: unknown
  readonly rule: string

  /**
   * @param option the name of an option or an environment variable, or of a method and its argument, as in `acquire(permits)`.
   * @param message replaces the usual message, `option OPTION RULE, but is VALUE`, where that would not help the caller.
   */
  constructor(option: string, value: unknown, rule: string, message?: string) {
    const { method, name } = splitArgumentName(option)
    const kind = /^[A-Z_]+$/.test(name) ? 'variable' : 'option'
    const subject = method === undefined ? `${kind} ${name}` : `the ${name} argument of ${method}`

    super('COPYCAT_CONFIGURATION', message ?? `${subject} ${rule}, but is ${describe(value)}`, { outcome: 'not-applied' })
    this.option = name
    this.value = value
    this.rule = rule
  }
}

/**
 * The caller's timeout has expired. The outcome is `not-applied` if nothing was sent yet, and otherwise `unknown`. Its code is
 * `COPYCAT_TIMEOUT`.
 */
export class TimeoutError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'TimeoutError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_TIMEOUT', message, options)
  }
}

/**
 * The caller's `AbortSignal` fired; `cause` is its reason. `not-applied` if nothing was sent yet, else `unknown`. Its code is
 * `COPYCAT_ABORTED`.
 */
export class AbortedError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'AbortedError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_ABORTED', message, options)
  }
}

/** The object was closed. `not-applied` if nothing was sent yet, else `unknown`. Its code is `COPYCAT_CLOSED`. */
export class ClosedError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ClosedError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_CLOSED', message, options)
  }
}

/** The error thrown when a test installed fake timers before importing Copycat, so that the real timers cannot be found. */
export function fakeTimersError(): CopycatError {
  const message = 'fake timers were installed before Copycat was imported, so no call would ever finish: import Copycat first'
  return new CopycatError('COPYCAT_FAKE_TIMERS', message, { outcome: 'not-applied' })
}

/**
 * Copies an error with its class and fields, but with the stack of this call. Call it in a rejection handler: V8's async stack
 * trace then includes the awaiting caller, and successful calls never pay for capturing a stack.
 */
export function copyError<E extends CopycatError>(
  error: E,
  changes: CopycatErrorOptions & { readonly message?: string } = {},
): E {
  const { message = error.message, outcome = error.outcome, cause = error.cause } = changes
  const copy = Reflect.construct(Error, [message, cause === undefined ? undefined : { cause }], error.constructor) as E
  Object.assign(copy, error, { outcome })

  // Some browsers lack this function.
  Error.captureStackTrace?.(copy, copyError)
  return copy
}

/**
 * A programming error inside Copycat: something that the code relies on is not true. It is not a {@link CopycatError}, because no
 * caller can handle it. A replica stops instead of continuing with a wrong state.
 */
export class InvariantError extends Error {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'InvariantError')

  constructor(message: string) {
    super(message)
    this.name = 'InvariantError'
  }
}

/**
 * Asserts something that the code relies on. The check stays on in production.
 * @param message says in words what must be true. Pass a function if the text is expensive to build.
 * @throws {InvariantError}
 */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new InvariantError(typeof message === 'string' ? message : message())
}

/** Formats any value briefly for an error message. */
function describe(value: unknown): string {
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'bigint') return String(truncateValue(value))
  if (typeof value !== 'string' && (typeof value !== 'object' || value === null)) return String(value)
  if (ArrayBuffer.isView(value)) return `${value.byteLength} bytes`
  return formatValue(value, maxDescribedLength)
}

/** Splits `acquire(permits)` into `acquire()` and `permits`. Any other name has no method. */
export function splitArgumentName(option: string): { readonly method?: string; readonly name: string } {
  const match = /^([\w. ]+)\((\w+)\)$/.exec(option)
  return match === null ? { name: option } : { method: `${match[1]}()`, name: match[2]! }
}
