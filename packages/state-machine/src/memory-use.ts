/**
 * A part of a state that knows how much memory it takes. Servers count the memory of a state machine by walking its fields. Give
 * an object this method if that would take long, if it keeps state in closures or `#private` fields, or if it refers to large
 * objects that are not state.
 */
export interface MemoryUser {
  /**
   * Estimated bytes of memory; prefer to overestimate. It must be quick and change nothing. Servers may get different numbers.
   */
  memoryBytes(): number
}

/**
 * An incremental computation of memory usage. It yields after each small step, so that its caller can pause. The state may change
 * meanwhile.
 */
export type MemoryCount = Generator<void, number, undefined>

/** Bytes that V8 needs on a 64-bit machine. Arrays and hash tables include their spare capacity. */
const sizes = {
  object: 24,
  field: 8,
  string: 24,
  /** A number that is not a small integer. */
  number: 16,
  closure: 64,
  array: 64,
  item: 12,
  table: 200,
  /** A key or a value in a hash table. */
  slot: 28,
  /** A typed array and its buffer, without the bytes. */
  view: 200,
} as const

/** V8 may keep an object with more fields as a hash table. */
const maxFields = 16

/** Flat objects below this size are counted once per reference, because tracking them as visited would cost as much memory. */
const minRememberedBytes = 1_024

const valuesPerStep = 512

/** Detects two-byte strings. For a string stored with one byte per character, V8 fails this match without scanning. */
const wideCharacter = /[\u0100-\uffff]/

/** Bytes of memory that a value takes with all its parts, without the reference to it. */
export function memoryOf(value: unknown): number {
  const flat = memoryOfFlat(value)
  if (flat !== undefined) return flat

  const count = countMemory([value])
  let step = count.next()
  while (step.done !== true) step = count.next()
  return step.value
}

/**
 * Estimates the bytes of memory of `values` and of everything reachable from them.
 * @param foreign objects to leave out.
 */
export function* countMemory(values: readonly unknown[], foreign: readonly object[] = []): MemoryCount {
  const seen = new Set<unknown>(foreign)
  const path: Iterator<unknown>[] = [values.values()]
  let bytes = 0

  for (let visited = 1; path.length > 0; visited++) {
    if (visited % valuesPerStep === 0) yield

    const step = path.at(-1)!.next()
    if (step.done === true) path.pop()
    else if (!isObject(step.value)) bytes += memoryOfPrimitive(step.value)
    else if (!seen.has(step.value)) {
      const flat = memoryOfFlat(step.value)
      if (flat === undefined || flat >= minRememberedBytes) seen.add(step.value)
      bytes += flat ?? enter(step.value, path)
    }
  }

  return bytes
}

/**
 * Pushes iterators over the container's contents onto the traversal stack `path`.
 * @returns the container's own bytes.
 */
function enter(container: object, path: Iterator<unknown>[]): number {
  if (Array.isArray(container)) {
    path.push(container.values())
    return sizes.array + container.length * sizes.item
  }

  if (container instanceof Map || container instanceof Set) {
    path.push(container.values())
    if (container instanceof Map) path.push(container.keys())
    return sizes.table + container.size * 2 * sizes.slot
  }

  const names = Object.keys(container)
  path.push(Object.values(container).values())
  if (names.length <= maxFields) return names.reduce<number>((sum, name) => sum + sizes.field + name.length, sizes.object)

  path.push(names.values())
  return sizes.table + names.length * 2 * sizes.slot
}

/**
 * @returns the bytes of memory of a value that needs no traversal; undefined for a collection, or an object that refers to
 *   other objects.
 */
function memoryOfFlat(value: unknown): number | undefined {
  if (!isObject(value)) return memoryOfPrimitive(value)
  if (isMemoryUser(value)) return value.memoryBytes()
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return sizes.view + value.byteLength
  if (Array.isArray(value) || value instanceof Map || value instanceof Set) return undefined

  let bytes: number = sizes.object
  let fields = 0
  for (const name in value) {
    const field = (value as Record<string, unknown>)[name]
    fields += 1
    if (isObject(field) || fields > maxFields) return undefined

    // Count the field names too: objects of one shape share them, but a client may choose different names for each object.
    bytes += sizes.field + name.length + memoryOfPrimitive(field)
  }
  return bytes
}

function memoryOfPrimitive(value: unknown): number {
  switch (typeof value) {
    case 'string':
      return sizes.string + (value.length > sizes.string && wideCharacter.test(value) ? 2 * value.length : value.length)
    case 'number':
      return (value | 0) === value ? 0 : sizes.number
    case 'bigint':
      return sizes.object + (value.toString(16).length >>> 1)
    case 'function':
      return sizes.closure
    default:
      return 0
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

function isMemoryUser(value: object): value is MemoryUser {
  return typeof (value as Partial<MemoryUser>).memoryBytes === 'function'
}
