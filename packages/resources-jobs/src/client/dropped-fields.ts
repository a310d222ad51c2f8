// A step's stored error has only primitive fields, because nested ones often hold credentials. It also lists the names of the
// others, so that a handler never takes a dropped field for one that the error didn't have.

/** What a dropped field held. A `value` is anything that is not known to be an object, such as a method or a getter's result. */
type FieldKind = 'object' | 'array' | 'value'

/** The fields that are not stored, by name. */
export type DroppedFields = Readonly<Record<string, FieldKind>>

/** Throws, because the handler has read a dropped field in a replay. May return if nothing depends on the field any more. */
export type OnDroppedRead = (field: string) => void

/** The most names that are kept for one error, and the most characters of each. */
const maxNames = 64
const maxNameLength = 64

/** Loggers, `await` and Copycat itself read these of any error. */
const probedNames = new Set(['stack', 'code', 'cause', 'then', 'toJSON'])

/** Lists the fields of an error, own or inherited, that its stored form lacks. Calls no getter. */
export function droppedFieldsOf(error: object, stored: object): DroppedFields | undefined {
  const kinds = new Map<string, FieldKind>()

  for (let owner: unknown = error; owner !== null && kinds.size < maxNames; owner = Object.getPrototypeOf(owner))
    for (const [name, field] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      const isKept = name in stored || name in Error.prototype || probedNames.has(name)
      const isEmpty = field.value === undefined && field.get === undefined
      if (isKept || isEmpty || name.length > maxNameLength || kinds.size === maxNames) continue

      if (!kinds.has(name)) kinds.set(name, kindOf(field.value))
    }

  return kinds.size === 0 ? undefined : Object.fromEntries(kinds)
}

/** Lets a copy read the dropped fields from the error that the step has thrown. */
export function forwardFields(copy: Error, fields: DroppedFields, original: object): void {
  for (const name of Object.keys(fields))
    addField(copy, name, () => {
      const value: unknown = Reflect.get(original, name)
      return typeof value === 'function' ? value.bind(original) : value
    })
}

/** Makes a replayed error report each use of a dropped field. */
export function guardFields(copy: Error, fields: DroppedFields, onRead: OnDroppedRead): void {
  for (const [name, kind] of Object.entries(fields)) {
    const report = (): void => onRead(name)
    // Loggers go through `errors` if it is an array.
    const placeholder = placeholderOf(kind === 'array' && name !== 'errors' ? [] : {}, report)
    addField(copy, name, kind === 'value' ? report : () => placeholder)
  }
}

function kindOf(value: unknown): FieldKind {
  if (Array.isArray(value)) return 'array'
  return typeof value === 'object' && value !== null ? 'object' : 'value'
}

/** Stands for an object. Code may test whether it is there, and print it, but can't look inside. */
function placeholderOf(target: object, report: () => void): object {
  const reporting =
    <A extends unknown[], R>(trap: (...call: A) => R) =>
    (...call: A): R => {
      report()
      return trap(...call)
    }

  return new Proxy(target, {
    get: (_, key) => (key === 'toJSON' ? () => '[not stored]' : report()),
    has: reporting(Reflect.has),
    ownKeys: reporting(Reflect.ownKeys),
    getOwnPropertyDescriptor: reporting(Reflect.getOwnPropertyDescriptor),
    getPrototypeOf: reporting(Reflect.getPrototypeOf),
  })
}

/** The field is not enumerable, so it stays out of logs and stored values. A registered class keeps what it has restored. */
function addField(copy: Error, name: string, get: () => unknown): void {
  const own = Object.getOwnPropertyDescriptor(copy, name)
  if (own === undefined ? name in copy : own.value !== undefined || !own.configurable) return

  const set = (value: unknown): void => void Object.defineProperty(copy, name, { value, writable: true, enumerable: true })
  Object.defineProperty(copy, name, { get, set, enumerable: false, configurable: true })
}
