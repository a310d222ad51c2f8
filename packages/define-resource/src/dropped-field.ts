import { copyOf } from './plain-value.ts'

type Fields = Record<string, unknown>

export const itemMark = '#'

/**
 * The names of the fields, at any depth, that a schema has dropped from an input. A transform may have turned a missing field
 * into something else, so the schema runs once more to show which fields it reads. A name is listed as `?name` if the schema
 * neither reads it nor passes it on, and as `-name` if it is missing from an object that has gained no field in its place.
 * The last defined item of a list is listed as `#index` if the schema neither reads it nor passes it on.
 * @param input must be plain data.
 */
export function findDroppedFields(input: unknown, output: unknown, validate: (input: unknown) => unknown): string[] {
  const dropped = new Set<string>()
  if (isKept(input, output, dropped)) return []

  for (const name of findUnreadFields(input, validate)) dropped.add(name)
  return [...dropped]
}

/** Whether each field of the input has a value in the output, and the output contains no promise. */
export function isKept(input: unknown, output: unknown, dropped?: Set<string>): boolean {
  if (input === output) return true
  if (output instanceof Promise) return false
  if (!hasFields(input)) return promisesIn(output).length === 0
  if (!hasFields(output)) return false

  let isWhole = true
  if (Array.isArray(input)) {
    // If the schema has removed items, there is no telling which ones belong together.
    if (!Array.isArray(output) || input.length !== output.length) return false

    for (let index = 0; index < input.length; index++) isWhole = isKept(input[index], output[index], dropped) && isWhole
    return isWhole
  }

  let hasNewField: boolean | undefined
  // This runs for every object of every call, and `for…in` is several times as fast as `Object.entries`.
  for (const name in input) {
    if (input[name] === undefined) continue

    const kept = ownValue(output, name)
    isWhole = kept !== undefined && isKept(input[name], kept, dropped) && isWhole
    if (kept !== undefined) continue

    hasNewField ??= Object.keys(output).some((other) => !Object.hasOwn(input, other))
    if (!hasNewField && Object.getPrototypeOf(output) === Object.prototype) dropped?.add(`-${name}`)
  }

  for (const name in output) if (input[name] === undefined) isWhole &&= isKept(undefined, ownValue(output, name))
  return isWhole
}

export function promisesIn(value: unknown): Promise<unknown>[] {
  return hasFields(value) ? [...objectsIn(value)].filter((object) => object instanceof Promise) : []
}

function findUnreadFields(input: unknown, validate: (input: unknown) => unknown): string[] {
  const copy = copyOf(input)
  const unread: { mark: string; names: Set<string> }[] = []

  for (const object of objectsIn(copy)) {
    // A tuple that drops items leaves the last one unread, and watching every item of a long list would be slow.
    const watched = Array.isArray(object) ? [String(object.findLastIndex((item) => item !== undefined))] : Object.keys(object)
    const names = new Set(watched.filter((name) => object[name] !== undefined))
    unread.push({ mark: Array.isArray(object) ? itemMark : '?', names })
    for (const name of names) {
      let value = object[name]
      const get = (): unknown => {
        names.delete(name)
        return value
      }
      Reflect.defineProperty(object, name, { get, set: (next: unknown) => (value = next), enumerable: true })
    }
  }

  try {
    // Walking the output reads whatever the schema has passed on as it is.
    objectsIn(validate(copy))
  } catch {
    // The schema's first run has changed the input in place.
    return []
  }
  return unread.flatMap(({ mark, names }) => Array.from(names, (name) => mark + name))
}

/** The objects that can be reached from a value, including the value itself. */
function objectsIn(value: unknown): Set<Fields> {
  const found = new Set(hasFields(value) ? [value] : [])
  const add = (part: unknown): void => void (hasFields(part) && found.add(part))

  for (const object of found) {
    if (Array.isArray(object) || object instanceof Map || object instanceof Set) object.forEach(add)
    else for (const name in object) add(ownValue(object, name))
  }
  return found
}

function ownValue(object: Fields, name: string): unknown {
  try {
    return Object.hasOwn(object, name) ? object[name] : undefined
  } catch {
    // A transform may return an object whose getters throw.
    return undefined
  }
}

function hasFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)
}
