import { ConfigurationError, splitArgumentName } from './errors.ts'
import { toMilliseconds } from './time-options.ts'

/** Options after their defaults have been filled in. Unlike `Required`, it also removes an explicit `undefined`. */
export type Filled<Options> = { [Option in keyof Options]-?: Exclude<Options[Option], undefined> }

/** The options without the fields that are `undefined`, because an explicit `undefined` counts as absent. */
export function definedOptions<T extends object>(options: T): T {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T
}

/** @throws {ConfigurationError} unless `value` is a safe integer from `minimum` to `maximum`. */
export function checkInteger(
  option: string,
  value: unknown,
  minimum: number,
  maximum: number = Number.MAX_SAFE_INTEGER,
): asserts value is number {
  if (Number.isSafeInteger(value) && (value as number) >= minimum && (value as number) <= maximum) return

  const range = maximum === Number.MAX_SAFE_INTEGER ? `at least ${minimum}` : `from ${minimum} to ${maximum}`
  throw new ConfigurationError(option, value, `must be an integer ${range}`)
}

/**
 * Checks a {@link Duration}, and returns it in milliseconds.
 * @throws {ConfigurationError} unless it is positive. `Infinity` passes only with `allowInfinity`, and 0 only with `allowZero`.
 */
export function checkDuration(
  option: string,
  value: unknown,
  { allowInfinity = false, allowZero = false }: { allowInfinity?: boolean; allowZero?: boolean } = {},
): number {
  const millis = toMilliseconds(option, value)
  if (allowZero && millis === 0) return 0
  if (typeof millis === 'number' && millis > 0 && (allowInfinity || Number.isFinite(millis))) return millis
  throw new ConfigurationError(option, value, `must be a positive number of milliseconds${allowZero ? ', or 0' : ''}`)
}

/**
 * The rule of one option.
 * @throws {ConfigurationError} if the value breaks it.
 */
export type OptionRule = (option: string, value: unknown) => void

/** Maps every option of a call to its validation rule; `true`: validated elsewhere. Omitting an option does not compile. */
export type OptionRules<Options> = { readonly [Option in keyof Options]-?: OptionRule | true }

/**
 * Checks the options that a caller passes to a method. An unknown name is an error, because a misspelled option would have no
 * effect. An option that is `undefined` counts as absent.
 * @param owner names the options in errors: an argument such as `set(options)`, or the option in which they are nested.
 * @throws {ConfigurationError} if `options` is something else than an object with options, for example a value that belongs into
 * an option; if an option is unknown; if the value of an option breaks its rule.
 */
export function checkOptions(options: unknown, rules: Readonly<Record<string, OptionRule | true>>, owner?: string): void {
  if (options === undefined) return

  const isNested = owner !== undefined && !owner.endsWith(')')

  // Rejects arrays, maps, dates, signals and the like, which have their own `toStringTag`.
  if (Object.prototype.toString.call(options) !== '[object Object]') {
    const rule = `must be an object with any of: ${Object.keys(rules).join(', ')}`
    throw new ConfigurationError(owner ?? 'options', isNested ? withoutSecrets(options) : options, rule)
  }

  for (const [name, value] of Object.entries(options as object)) {
    if (value === undefined) continue
    const option = isNested ? `${owner}.${name}` : name
    const rule = Object.hasOwn(rules, name) ? rules[name] : undefined
    if (rule === undefined) {
      const known = Object.keys(rules).join(', ')
      const { method = owner ?? 'this call' } = splitArgumentName(owner ?? '')
      const message = `unknown option ${option}; the valid options for ${method} are: ${known}`
      throw new ConfigurationError(option, withoutSecrets(value), `must not be set (known options: ${known})`, message)
    }
    if (rule !== true) rule(option, value)
  }
}

/** Errors are logged with their fields, and a misplaced value may be a secret or a private key. */
function withoutSecrets(value: unknown): unknown {
  return typeof value === 'number' || typeof value === 'boolean' ? value : '(hidden)'
}

/**
 * Checks that an argument is an array or another iterable object. Without this check, `Array.from` would split a string into
 * characters, and turn most other values into an empty array.
 */
export function checkIterable(option: string, value: unknown): void {
  if (typeof value !== 'object' || value === null || !(Symbol.iterator in value))
    throw new ConfigurationError(option, value, 'must be a list, or another iterable object')
}

/**
 * Checks an iterable and lists its items. It stops at the limit, because a generator may have more than fits into memory.
 * @throws {ConfigurationError}
 */
export function checkList<T>(option: string, items: Iterable<T>, maxCount: number): T[] {
  checkIterable(option, items)
  const list = Array.isArray(items)
    ? (items as T[]).slice(0, maxCount + 1)
    : Iterator.from(items)
        .take(maxCount + 1)
        .toArray()
  if (list.length <= maxCount) return list

  const rule = `must be at most ${maxCount} in one call`
  throw new ConfigurationError(
    option,
    list.length,
    rule,
    `${option} got too many, and the limit is ${maxCount}: split it into several calls`,
  )
}

/** The rule that an option is a function. */
export function checkCallback(option: string, value: unknown): void {
  if (typeof value !== 'function') throw new ConfigurationError(option, value, 'must be a function')
}

/** The rule that an option is an `AbortSignal`. Accepts signals of other implementations. */
export function checkSignal(option: string, value: unknown): void {
  const isSignal = typeof value === 'object' && value !== null && 'aborted' in value && 'addEventListener' in value
  if (!isSignal) throw new ConfigurationError(option, value, 'must be an AbortSignal')
}

/** The rule that an option is `true` or `false`. */
export function checkBoolean(option: string, value: unknown): void {
  if (typeof value !== 'boolean') throw new ConfigurationError(option, value, 'must be true or false')
}
