import { TooLargeError } from '@copycat/protocol'
import { formatValue, hasRule, temporalTypeOf } from '@copycat/utils'

/** Deepest nesting of arrays and objects. It also stops a value that contains itself. */
const maxDepth = 32

/** Fixed overhead in bytes that `measure` counts for each nested value, in addition to the length of a string or byte array. */
const partBytes = 16

/** A value is not plain data. Callers that know where the value belongs put that name before the path and the rule. */
export class InvalidValueError extends TypeError {
  readonly rule: string
  /** The way from the whole value to the offending part, such as `.items[3]`. */
  path = ''

  constructor(rule: string) {
    super(`a value ${rule}`)
    this.rule = rule
  }
}

/**
 * Checks that a value is plain data: primitives, arrays, plain objects, bytes and dates, and from revision 2 on also
 * Temporal's types and `Float16Array`.
 * @param maxBytes ends the walk early. A small value whose parts are shared can be huge when it is written out.
 * @param revision the active revision of Copycat.
 * @returns an estimate of its size in bytes, which stands for the work to encode it.
 * @throws {TypeError} for other values, and for `NaN`; {TooLargeError}
 */
export function measure(value: unknown, maxBytes: number, revision: number = Infinity): number {
  return measureAt(value, maxBytes, 0, revision)
}

function measureAt(value: unknown, maxBytes: number, depth: number, revision: number): number {
  let bytes = partBytes + lengthOf(value)
  if (bytes > maxBytes) throw new TooLargeError('a value is too large for one handler: split it up')

  if (typeof value !== 'object' || value === null) return bytes
  if (depth === maxDepth) throw new InvalidValueError(`must not be nested more than ${maxDepth} levels deep`)

  if (Array.isArray(value)) {
    // Only `Array.prototype` itself is an array, in whatever realm.
    if (!Array.isArray(Object.getPrototypeOf(value))) throw notPlainInstance(value)
    for (let index = 0; index < value.length; index++) bytes += measurePart(value, index, maxBytes - bytes, depth, revision)
    if (hasNamedProperties(value))
      throw new InvalidValueError('must not contain an array with named properties: use a plain object')
  } else if (isPlainObject(value)) {
    for (const name of Object.keys(value)) bytes += name.length + measurePart(value, name, maxBytes - bytes, depth, revision)
  } else if (isTemporal(value) || isFloat16Array(value)) {
    if (!hasRule(revision, 'temporalValues'))
      throw new InvalidValueError(`must not contain ${tagOf(value).slice(8, -1)} until the cluster has switched to revision 2`)
  } else if (!isBytes(value) && !isDate(value)) throw notPlainInstance(value)

  return bytes
}

function measurePart(parent: object, key: string | number, maxBytes: number, depth: number, revision: number): number {
  try {
    return measureAt(parent[key as never], maxBytes, depth + 1, revision)
  } catch (error) {
    const step = /^[a-z_$][\w$]{0,99}$/i.test(String(key)) ? `.${key}` : `[${formatValue(key, 100)}]`
    if (error instanceof InvalidValueError) error.path = step + error.path
    throw error
  }
}

/** A deep copy of a value that {@link measure} has accepted. */
export function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return [...(value as unknown[])].map(copyOf)
  if (isBytes(value)) return new Uint8Array(value)
  if (isDate(value)) return new Date(value.getTime())
  if (isFloat16Array(value)) return new Float16Array(value)
  // Temporal's values never change.
  if (isTemporal(value)) return value

  const copy: Record<string, unknown> = {}
  for (const name of Object.keys(value)) {
    const field = copyOf(value[name as never])
    if (name === '__proto__') Object.defineProperty(copy, name, { value: field, enumerable: true })
    else copy[name] = field
  }
  return copy
}

/** Whether two plain values are equal. The order of fields does not count, and a missing field equals `undefined`. */
export function areEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b
  if (isDate(a) || isDate(b)) return isDate(a) && isDate(b) && a.getTime() === b.getTime()
  if (isBytes(a) || isBytes(b))
    return isBytes(a) && isBytes(b) && a.length === b.length && a.every((byte, index) => byte === b[index])
  if (isTemporal(a) || isTemporal(b) || isFloat16Array(a) || isFloat16Array(b))
    return tagOf(a) === tagOf(b) && textOf(a) === textOf(b)
  if (Array.isArray(a) || Array.isArray(b))
    return Array.isArray(a) && Array.isArray(b) && a.length === b.length && a.every((item, index) => areEqual(item, b[index]))

  const fieldOf = (object: object, name: string): unknown => (Object.hasOwn(object, name) ? Reflect.get(object, name) : undefined)
  return (
    Object.keys(a).every((name) => areEqual(fieldOf(a, name), fieldOf(b, name)))
    && Object.keys(b).every((name) => Object.hasOwn(a, name) || fieldOf(b, name) === undefined)
  )
}

/** Whether encoding would drop a property of the array. A number from 2 ** 32 - 1 on is a name too, and not an index. */
function hasNamedProperties(array: readonly unknown[]): boolean {
  // Counting the values is much cheaper than listing the keys, but a hole could make up for a name.
  if (Object.values(array).length === array.length && !array.includes(undefined)) return false
  return Object.keys(array).some((key) => !/^(0|[1-9]\d*)$/.test(key) || Number(key) >= array.length)
}

function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && tagOf(value) === '[object Uint8Array]'
}

function isFloat16Array(value: unknown): value is Float16Array {
  return ArrayBuffer.isView(value) && tagOf(value) === '[object Float16Array]'
}

function lengthOf(value: unknown): number {
  if (typeof value === 'string' || isBytes(value)) return value.length
  if (isFloat16Array(value)) return value.byteLength
  if (typeof value === 'bigint') return value.toString(16).length >>> 1
  if (typeof value === 'function' || typeof value === 'symbol') throw notPlain(`a ${typeof value}`)

  // NaN usually comes from a missing or wrong input. Refuse it, because it would spread to every later sum in the state.
  if (Number.isNaN(typeof value === 'object' && value !== null && isDate(value) ? value.getTime() : value))
    throw new InvalidValueError('must not be NaN or an invalid date')
  return 0
}

function notPlainInstance(value: object): TypeError {
  return notPlain(`an instance of ${String((value.constructor as { name?: unknown } | undefined)?.name)}`)
}

function notPlain(kind: string): TypeError {
  return new InvalidValueError(
    `must be plain data, bytes or a date, but contains ${kind}. Use arrays, plain objects or a table()`,
  )
}

// Test runners may run code in another realm with its own `Date` and `Object`, so these functions do not compare prototypes.

function isDate(value: object): value is Date {
  return Object.getPrototypeOf(value) !== Object.prototype && tagOf(value) === '[object Date]'
}

function isTemporal(value: object): boolean {
  return Object.getPrototypeOf(value) !== Object.prototype && temporalTypeOf(value) !== undefined
}

function isPlainObject(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null
  return prototype === null || Object.getPrototypeOf(prototype) === null
}

/** Only for the values whose text shows all of them: Temporal's, and typed arrays. */
function textOf(value: unknown): string {
  return String(value)
}

function tagOf(value: object): string {
  return Object.prototype.toString.call(value)
}
