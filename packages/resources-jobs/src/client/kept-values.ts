// Of the fields that a step's stored error drops, it keeps the values that handlers log or test: inherited primitives, and nested
// numbers and booleans. The fields are still listed as dropped, so a worker that ignores these values refuses to read them.

type Primitive = string | number | boolean | null | undefined

/** JSON has no `undefined`, which is stored as `[]`, and no `NaN` or infinity, which are stored as `['NaN']` and so on. */
type StoredValue = Exclude<Primitive, undefined> | readonly string[]

/** Values by their path, such as `response.status`. The name of an array ends in `[]`, as in `errors[].length`. */
export type KeptValues = Readonly<Record<string, StoredValue>>

/** What a replay knows about one path. */
export type Kept =
  | { readonly kind: 'primitive'; readonly value: Primitive }
  | { readonly kind: 'object' | 'array'; readonly path: string }
  | { readonly kind: 'unknown' }

interface Field {
  readonly path: string
  readonly value: unknown
  readonly depth: number
}

/** Bounds of the search: the names in a path, the fields of one object, the items of one array, and the fields in all. */
const maxDepth = 4
const maxObjectFields = 64
const maxArrayItems = 8
const maxFields = 512

/** These come first, and are the only getters that we call, because others may load data or print warnings. */
const statusNames = ['status', 'statusCode', 'ok']

/** A shorter nested text, such as `0`, is often part of a getter's text by chance. */
const minQuotedLength = 8

/** Leaves out private fields, and keys that are data, such as addresses. */
const publicName = /^[a-z\d$][\w$-]{0,39}$/i

/** Such as the 25 that each `DOMException` inherits. */
const constantName = /^[A-Z]+(_[A-Z]+)+$/

let isCollecting = false

/** Whether a field is being read by {@link keptValuesOf}, and not by the handler. An error may contain a replayed one. */
export function isCollectingValues(): boolean {
  return isCollecting
}

/**
 * Collects the values in the dropped fields of an error. Never throws.
 * @param maxLength about how many characters of JSON they may take.
 */
export function keptValuesOf(error: object, droppedNames: readonly string[], maxLength: number): KeptValues | undefined {
  return keep(() => droppedNames.flatMap((name) => readable(() => topFieldOf(error, name))), maxLength)
}

/** Like {@link keptValuesOf}, for what an inherited getter has returned to the handler. */
export function keptValuesOfGetter(error: object, name: string, value: unknown, maxLength: number): KeptValues | undefined {
  if (!publicName.test(name)) return undefined

  const fields = (): Field[] => fieldsToKeep(name, value, typeof value === 'string' && !quotesNestedText(error, value))
  return keep(() => readable(fields), maxLength)
}

function keep(topFields: () => Field[], maxLength: number): KeptValues | undefined {
  const kept: [string, StoredValue][] = []
  let length = 0

  for (const { path, value } of primitivesOf(topFields).toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const isTooLong = typeof value === 'string' && value.length > maxLength
    if (isTooLong) continue

    const entry: [string, StoredValue] = [path, toStored(value as Primitive)]
    const entryLength = JSON.stringify(entry).length
    if (length + entryLength > maxLength) continue

    kept.push(entry)
    length += entryLength
  }

  return kept.length === 0 ? undefined : Object.fromEntries(kept)
}

export function findKept(values: KeptValues, path: string): Kept {
  if (Object.hasOwn(values, path)) return { kind: 'primitive', value: fromStored(values[path]!) }

  const paths = Object.keys(values)
  if (paths.some((each) => each.startsWith(`${path}.`))) return { kind: 'object', path }
  if (paths.some((each) => each.startsWith(`${path}[].`))) return { kind: 'array', path: `${path}[]` }
  return { kind: 'unknown' }
}

/** Searches breadth first, so that the bounds cut off the deepest values. */
function primitivesOf(topFields: () => Field[]): Field[] {
  isCollecting = true
  try {
    const fields = topFields()
    for (const field of fields)
      if (field.depth < maxDepth && fields.length < maxFields) fields.push(...readable(() => nestedFieldsOf(field)))

    return fields.filter(({ value }) => !isObject(value))
  } finally {
    isCollecting = false
  }
}

function topFieldOf(error: object, name: string): Field[] {
  if (!publicName.test(name) || constantName.test(name)) return []

  // An error hides a field of its own to keep it out of logs, or to warn about its use. A step's copy hides all that it forwards.
  const own = Object.getOwnPropertyDescriptor(error, name)
  const isHiddenGetter = own?.get !== undefined && !own.enumerable && !('~isNotStored' in own.get)
  const isInheritedGetter = own === undefined && inheritsGetter(error, name)
  if ((isHiddenGetter || isInheritedGetter) && !statusNames.includes(name)) return []

  return fieldsToKeep(name, Reflect.get(error, name), own === undefined || own.enumerable === true)
}

function inheritsGetter(object: object, name: string): boolean {
  const parent = Object.getPrototypeOf(object) as object | null
  if (parent === null) return false

  const field = Object.getOwnPropertyDescriptor(parent, name)
  return field === undefined ? inheritsGetter(parent, name) : field.get !== undefined
}

/** Whether a getter has only passed on text from one of the error's objects, such as a header. */
function quotesNestedText(error: object, text: string): boolean {
  if (text === '') return false

  const objects = Object.getOwnPropertyNames(error).flatMap((name) => dataOf(error, name).filter(isObject))

  for (const object of objects)
    for (const value of namesOf(object).flatMap((name) => dataOf(object, name))) {
      if (typeof value === 'string' && (value.length < minQuotedLength ? text === value : text.includes(value))) return true
      if (isObject(value) && !ArrayBuffer.isView(value) && objects.length < maxFields) objects.push(value)
    }
  return false
}

function fieldsToKeep(name: string, value: unknown, mayBeText: boolean): Field[] {
  const isKept = isSearched(value) || value === undefined || (typeof value === 'string' && mayBeText)
  return isKept ? [{ path: name, value, depth: 1 }] : []
}

function nestedFieldsOf({ path, value: object, depth }: Field): Field[] {
  // Bytes are as likely to hold credentials as text is.
  if (!isObject(object) || ArrayBuffer.isView(object)) return []

  const prefix = Array.isArray(object) ? `${path}[]` : path
  const fieldOf = (name: string, value: unknown): Field => ({ path: `${prefix}.${name}`, value, depth: depth + 1 })
  const statuses = statusNames.flatMap((name) => readable(() => [fieldOf(name, Reflect.get(object, name))]))
  const others = readable(() => namesOf(object).flatMap((name) => dataOf(object, name).map((value) => fieldOf(name, value))))

  // Handlers try several names for the status of a response, so those that it lacks are kept too.
  return [...statuses, ...others].filter(({ value }) => isSearched(value) || (value === undefined && path === 'response'))
}

function namesOf(object: object): string[] {
  if (Array.isArray(object)) return ['length', ...object.keys().take(maxArrayItems).map(String)]
  // The many flags of a request or a socket would leave no room for anything else.
  if ('pipe' in object) return []

  const names = Object.keys(object).slice(0, maxObjectFields)
  return names.filter((name) => publicName.test(name) && !statusNames.includes(name))
}

/** Calls no getter. */
function dataOf(object: object, name: string): unknown[] {
  const field = Object.getOwnPropertyDescriptor(object, name)
  return field !== undefined && 'value' in field ? [field.value] : []
}

/** A getter or a proxy that throws costs only its own fields. */
function readable(read: () => Field[]): Field[] {
  try {
    return read()
  } catch {
    return []
  }
}

/** Statuses come first, then the other numbers and booleans of the error itself, and then the rest. */
function rankOf({ path, value, depth }: Field): number {
  const isStatus = depth <= 2 && statusNames.includes(path.split('.').at(-1)!)
  if (isStatus) return value === undefined ? 1 : 0
  return depth === 1 && typeof value !== 'string' ? 2 : 3
}

function isSearched(value: unknown): boolean {
  return ['number', 'boolean', 'object'].includes(typeof value)
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

function toStored(value: Primitive): StoredValue {
  if (value === undefined) return []
  return typeof value === 'number' && !Number.isFinite(value) ? [String(value)] : value
}

function fromStored(stored: StoredValue): Primitive {
  if (!isObject(stored)) return stored
  return stored.length === 0 ? undefined : Number(stored[0])
}
