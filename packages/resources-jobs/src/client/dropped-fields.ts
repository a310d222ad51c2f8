// A step's stored error has only primitive fields, because nested ones often hold credentials. It also lists the names of the
// others, so that a handler never takes a dropped field for one that the error didn't have.

import { findKept, isCollectingValues, type KeptValues } from './kept-values.ts'

/** What a dropped field held. A `value` is anything that is not known to be an object or a method, such as a getter's result. */
type FieldKind = 'object' | 'array' | 'function' | 'value'

/** An inherited field stays inherited, because loggers read all of an error's own properties. */
type DroppedField = FieldKind | `inherited ${FieldKind}`

/** The fields that are not stored, by name. */
export type DroppedFields = Readonly<Record<string, DroppedField>>

/** Throws, because the handler has read a dropped field in a replay. May return if nothing depends on the field any more. */
export type OnDroppedRead = (field: string) => void

/** The most names that are kept for one error, and the most characters of each. */
const maxNames = 64
const maxNameLength = 64

/** Loggers, `await` and Copycat itself read these of any error. */
const probedNames = new Set(['stack', 'code', 'cause', 'then', 'toJSON'])

/** Loggers read this of any object, to recognize a stream. */
const streamProbe = 'pipe'

/** Lists the fields of an error, own or inherited, that its stored form lacks. Calls no getter. */
export function droppedFieldsOf(error: object, stored: object): DroppedFields | undefined {
  const fields = new Map<string, DroppedField>()

  for (let owner: unknown = error; owner !== null && fields.size < maxNames; owner = Object.getPrototypeOf(owner))
    for (const [name, field] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      const kind = kindOf(name, field.value)
      const isProbed = probedNames.has(name) && !(name === 'code' && kind === 'object')
      const isKept = name in stored || name in Error.prototype || isProbed
      const isEmpty = field.value === undefined && field.get === undefined
      if (isKept || isEmpty || name.length > maxNameLength || fields.size === maxNames) continue

      if (!fields.has(name)) fields.set(name, owner === error ? kind : `inherited ${kind}`)
    }

  return fields.size === 0 ? undefined : Object.fromEntries(fields)
}

/**
 * Lets a copy read the dropped fields from the error that the step has thrown.
 * @param onInherited called with each inherited value that is read.
 */
export function forwardFields(
  copy: Error,
  fields: DroppedFields,
  original: object,
  onInherited: (name: string, value: unknown) => void,
): void {
  addFields(copy, fields, (name) => () => {
    const value: unknown = Reflect.get(original, name)
    if (fields[name] === 'inherited value' && !isCollectingValues()) onInherited(name, value)
    return typeof value === 'function' ? (value.bind(original) as unknown) : value
  })

  // Loggers read these of any error, so a replay can't refuse them.
  for (const name of ['message', 'cause', 'code']) {
    const value: unknown = Object.hasOwn(copy, name) ? undefined : Reflect.get(original, name)
    if (value !== undefined) addGetter(copy, name, () => value)
  }
}

/** Makes a replayed error report each use of a dropped field, except of the values that were kept. */
export function guardFields(copy: Error, fields: DroppedFields, values: KeptValues, onRead: OnDroppedRead): void {
  addFields(copy, fields, (name, kind) => {
    const report = (): void => {
      if (isCollectingValues()) throw new Error(`'${name}' was not stored`)
      onRead(name)
    }
    if (kind === 'function') return () => report

    const kept = findKept(values, name)
    if (kind === 'value' || kept.kind === 'primitive') return readerOf(values, name, report)

    // Code may test whether the field is there, and print it.
    const readField = fieldReaderOf(values, kept.kind === 'unknown' ? name : kept.path, report)
    const placeholder = new Proxy(kind === 'array' ? [] : {}, {
      ...reportingTraps(report),
      get: (_, key) => {
        if (key === 'toJSON') return () => '[not stored]'
        return key === streamProbe ? undefined : readField(key)
      },
      // Loggers test the class of `errors`.
      ...(name === 'errors' && { getPrototypeOf: Reflect.getPrototypeOf }),
    })
    return () => placeholder
  })
}

function kindOf(name: string, value: unknown): FieldKind {
  // Loggers read `errors` of any error, and go through it if it is an array.
  if (name === 'errors') return 'object'
  if (Array.isArray(value)) return 'array'
  if (typeof value === 'function') return 'function'
  return typeof value === 'object' && value !== null ? 'object' : 'value'
}

/** Makes a getter for a kept value, or for a placeholder of an object that has some. It reports any other path. */
function readerOf(values: KeptValues, path: string, report: () => void): () => unknown {
  const kept = findKept(values, path)
  if (kept.kind === 'unknown') return report
  if (kept.kind === 'primitive') return () => kept.value

  const readField = fieldReaderOf(values, kept.path, report)
  const placeholder = new Proxy(kept.kind === 'array' ? [] : {}, { ...reportingTraps(report), get: (_, key) => readField(key) })
  return () => placeholder
}

function fieldReaderOf(values: KeptValues, path: string, report: () => void): (key: string | symbol) => unknown {
  const readers = new Map<string, () => unknown>()
  return (key) => {
    if (typeof key === 'symbol' || key.includes('.')) return report()

    if (!readers.has(key)) readers.set(key, readerOf(values, `${path}.${key}`, report))
    return readers.get(key)!()
  }
}

/** A placeholder can't tell which fields its object had, or its class. */
function reportingTraps(report: () => void): ProxyHandler<object> {
  const reporting =
    <A extends unknown[], R>(trap: (...call: A) => R) =>
    (...call: A): R => {
      report()
      return trap(...call)
    }

  return {
    has: reporting(Reflect.has),
    ownKeys: reporting(Reflect.ownKeys),
    getOwnPropertyDescriptor: reporting(Reflect.getOwnPropertyDescriptor),
    getPrototypeOf: reporting(Reflect.getPrototypeOf),
  }
}

/** The fields are not enumerable, so they stay out of logs and stored values. A registered class keeps what it has restored. */
function addFields(copy: Error, fields: DroppedFields, getterOf: (name: string, kind: FieldKind) => () => unknown): void {
  const prototype = Object.create(Object.getPrototypeOf(copy) as object) as object

  for (const [name, field] of Object.entries(fields)) {
    const own = Object.getOwnPropertyDescriptor(copy, name)
    if (own === undefined ? name in copy : own.value !== undefined || !own.configurable) continue

    const kind = field.replace('inherited ', '') as FieldKind
    const owner = kind === field || own !== undefined ? copy : prototype
    addGetter(copy, name, getterOf(name, kind), owner)
  }

  if (Reflect.ownKeys(prototype).length > 0) Object.setPrototypeOf(copy, prototype)
}

/** The serializer leaves out a getter with this mark. */
function addGetter(copy: Error, name: string, get: () => unknown, owner: object = copy): void {
  const set = (value: unknown): void =>
    void Object.defineProperty(copy, name, { value, writable: true, enumerable: true, configurable: true })
  Object.defineProperty(owner, name, {
    get: Object.assign(get, { '~isNotStored': true }),
    set,
    enumerable: false,
    configurable: true,
  })
}
