import { PortableSuppressedError } from '@copycat/utils/internal'
import type { BuiltinType } from './builtin-type.ts'
import { checkHashes } from './colliding-keys.ts'
import { SerializationError } from './errors.ts'
import { builtinIds, costs } from './format.ts'

/** Built-in errors, by name. */
const errorClasses: Readonly<Record<string, ErrorConstructor>> = Object.freeze({
  __proto__: null as never,
  Error,
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
})

/** Own properties of errors that are not enumerable. */
export const hiddenErrorFields: readonly string[] = Object.freeze(['message', 'cause', 'errors'])

/** The same for a `SuppressedError`. */
export const hiddenSuppressedErrorFields: readonly string[] = Object.freeze([...hiddenErrorFields, 'error', 'suppressed'])

/** Whether a hidden field is written. The copy of a step's error marks its getters for what must not be stored. */
export function hasStoredField(error: object, key: string): boolean {
  const field: { get?: object } | undefined = Object.getOwnPropertyDescriptor(error, key)
  return field !== undefined && !(field.get !== undefined && '~isNotStored' in field.get)
}

// In all of these types, `parts[0]` is the type id, so the contents start at index 1.

const map: BuiltinType = {
  id: builtinIds.map,
  prototypes: [Map.prototype],
  keyStep: 2,
  cost: costs.collection,
  takeApart: (value: Map<unknown, unknown>, parts) => {
    for (const [key, item] of value) parts.push(key, item)
    checkHashes(parts, 2)
  },
  make: () => new Map(),
  fill: (result: Map<unknown, unknown>, parts) => {
    checkHashes(parts, 2)
    for (let i = 1; i < parts.length; i += 2) result.set(parts[i], parts[i + 1])
    if (result.size !== (parts.length - 1) / 2)
      throw new SerializationError('a map has a duplicate key, or a key without a value')
  },
}

const set: BuiltinType = {
  id: builtinIds.set,
  prototypes: [Set.prototype],
  keyStep: 1,
  cost: costs.collection,
  takeApart: (value: Set<unknown>, parts) => {
    for (const item of value) parts.push(item)
    checkHashes(parts, 1)
  },
  make: () => new Set(),
  fill: (result: Set<unknown>, parts) => {
    checkHashes(parts, 1)
    for (let i = 1; i < parts.length; i++) result.add(parts[i])
    if (result.size !== parts.length - 1) throw new SerializationError('a set has a duplicate value')
  },
}

/**
 * An error is written as its class name, its message, the number of non-enumerable fields, and then all fields as key and value.
 * The stack is not written, because it differs between servers.
 */
const error: BuiltinType = {
  id: builtinIds.error,
  prototypes: [...Object.values(errorClasses), AggregateError].map((one) => one.prototype as object),
  cost: costs.error,
  takeApart: (value: Error, parts) => {
    const { name } = (Object.getPrototypeOf(value) as { constructor: { name: string } }).constructor
    const message = Object.hasOwn(value, 'message') ? (value.message as string | undefined) : undefined
    const hidden = (name === 'SuppressedError' ? hiddenSuppressedErrorFields : hiddenErrorFields).filter(
      (key) => key !== 'message' && hasStoredField(value, key) && !Object.prototype.propertyIsEnumerable.call(value, key),
    )

    // The application may have assigned a `message` that is not a string, but readers accept only strings.
    parts.push(name, message === undefined ? undefined : String(message), hidden.length)
    for (const key of [...hidden, ...Object.keys(value)]) parts.push(key, (value as unknown as Record<string, unknown>)[key])
  },
  make: ([, name, part]) => {
    const message = messageOf(part)
    if (name === 'AggregateError') return new AggregateError([], message)

    const errorClass = errorClasses[textOf(name)]
    if (errorClass === undefined) throw new SerializationError(`${textOf(name)} is not a built-in error`)
    return new errorClass(message)
  },
  fill: (result: Error, parts) => {
    const firstField = 4
    const hiddenCount = numberOf(parts[3])
    const firstEnumerableField = firstField + hiddenCount * 2

    for (let i = firstField; i < parts.length; i += 2) {
      const isEnumerable = i >= firstEnumerableField
      define(result, parts[i], parts[i + 1], isEnumerable)
    }
  },
}

const suppressedError: BuiltinType = {
  ...error,
  id: builtinIds.suppressedError,
  prototypes: [PortableSuppressedError.prototype as object],
  since: 2,
  make: ([, , message]) => new PortableSuppressedError(undefined, undefined, messageOf(message)),
}

function messageOf(part: unknown): string | undefined {
  if (part !== undefined && typeof part !== 'string') throw new SerializationError('the message of an error is not a string')
  return part
}

/** Encodes a plain object that has a key which msgpackr would alter. This type is always registered. */
export const objectType: BuiltinType = {
  id: builtinIds.object,
  prototypes: [],
  cost: 0,
  takeApart: (value: Record<string, unknown>, parts) => {
    for (const key of Object.keys(value)) parts.push(key, value[key])
  },
  make: () => ({}),
  fill: (result: object, parts) => {
    for (let i = 1; i < parts.length; i += 2) define(result, parts[i], parts[i + 1])
  },
}

/** Longest source of a regular expression. The engine parses some patterns in quadratic time. */
// Decides replicated state.
const maxSourceLength = 8_192

const regExp: BuiltinType = {
  id: builtinIds.regExp,
  prototypes: [RegExp.prototype],
  cost: costs.collection,
  takeApart: (value: RegExp, parts) => {
    parts.push(value.source, value.flags)
  },
  check: ([, source, flags]) => {
    // With the flag `v`, compiling a pattern of 256 characters can take the JavaScript engine a second.
    if (textOf(flags).includes('v'))
      throw new SerializationError('a regular expression must not have the v flag: store it as a string instead')
    if (textOf(source).length > maxSourceLength)
      throw new SerializationError(
        `a regular expression must not have more than ${maxSourceLength} characters: store it as a string instead`,
      )

    const unicodeProperties = textOf(source).match(/\\p\{/gi)?.length ?? 0
    return unicodeProperties * costs.unicodeProperty
  },
  make: ([, source, flags]) => new RegExp(textOf(source), textOf(flags)),
}

/** The engine converts the host of these schemes to Punycode, which takes quadratic time: seconds for 30,000 characters. */
const specialScheme = /^(?:https?|wss?|ftp|file):/
/** Matches the normalized start of a URL with a `specialScheme`, if its host and port are no longer than DNS allows. */
const shortHost = /^(?:file:\/\/\/|[a-z]+:\/\/(?:[^/\\?#@]*@)?[^\s/\\?#@]{1,261}\/)/
const scheme = /^[a-z][a-z\d+.-]*:/

const url: BuiltinType = {
  id: builtinIds.url,
  prototypes: [URL.prototype],
  cost: costs.collection,
  takeApart: (value: URL, parts) => {
    parts.push(value.href)
  },
  check: ([, part]) => {
    const href = textOf(part)
    const requiredStart = specialScheme.test(href) ? shortHost : scheme
    if (requiredStart.test(href)) return 0

    throw new SerializationError('a URL must be in its normal form, and its host must not be longer than DNS allows')
  },
  make: ([, href]) => new URL(textOf(href)),
}

/** Checks that a decoded part is a string. */
export function textOf(part: unknown): string {
  if (typeof part !== 'string') throw new SerializationError('a string was expected')
  return part
}

/**
 * Checks that a decoded part is a number, without converting it: turning a bigint of some megabytes into digits takes seconds.
 */
export function numberOf(part: unknown): number {
  if (typeof part !== 'number') throw new SerializationError('a number was expected')
  return part
}

/** Defines an own property, so that the input can never call a setter or change a prototype. */
export function define(target: object, key: unknown, value: unknown, enumerable: boolean = true): void {
  Object.defineProperty(target, textOf(key), { value, enumerable, configurable: true, writable: true })
}

/** Classes of JavaScript that need no registration. */
export const builtinClasses: readonly BuiltinType[] = Object.freeze([map, set, error, suppressedError, regExp, url])
