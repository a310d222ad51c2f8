import type { Serializer } from '@copycat/serializer'
import { CopycatError, isError } from '@copycat/utils'
import { UnrecoverableError } from '../errors.ts'
import { isSuppressedError } from './thrown-value.ts'

/** The classes that every process has. An error comes back as the first one of which it was an instance. */
const knownClasses: ReadonlyMap<string, new (...parameters: never[]) => Error> = new Map(
  Object.entries({
    UnrecoverableError,
    CopycatError,
    AggregateError,
    EvalError,
    RangeError,
    ReferenceError,
    SyntaxError,
    TypeError,
    URIError,
  }),
)

/** Begins the symbols by which `instanceof` recognizes Copycat's own classes: see `shareClass`. */
const brandPrefix = 'copycat.'

/** The most markers that are kept of one error. */
const maxMarkers = 8

/** The most bytes that are kept of an instance of a registered class. */
const maxInstanceBytes = 2_048

/** The fields of a stored error that name its class. */
export interface StoredClass {
  /** One of the classes that every process has. */
  readonly '~class'?: string | undefined
  /** The brands of Copycat's own classes, separated by spaces. */
  readonly '~brands'?: string | undefined
  /** The keys of the registered symbols by which other libraries recognize their errors. */
  readonly '~markers'?: readonly string[] | undefined
  /** An instance of a class that is registered with the serializer, in Base64. */
  readonly '~instance'?: string | undefined
}

/** Describes as much of an error's class as another process can restore. */
export function storedClassOf(error: unknown, serializer: Serializer): StoredClass {
  if (isSuppressedError(error)) return { '~class': 'SuppressedError' }
  if (!isError(error) && !(error instanceof Error)) return {}

  const [name, type = Error] = knownClasses.entries().find(([, each]) => error instanceof each) ?? []
  const markers = markersOf(error).slice(0, maxMarkers)
  const known = { '~class': name, '~markers': markers.length === 0 ? undefined : markers }
  if (error.constructor === type) return known

  const brands = brandsOf(error).join(' ')
  return { ...known, '~brands': brands === '' ? undefined : brands, '~instance': instanceOf(error, serializer) }
}

/**
 * Makes an error of a stored class.
 * @throws {SerializationError} if the class was registered where it was stored, but is not here.
 */
export function createError(stored: StoredClass, serializer: Serializer): Error {
  const { '~class': name = '', '~brands': brands, '~markers': markers = [], '~instance': instance } = stored

  const type = name === 'SuppressedError' ? globalThis.SuppressedError : knownClasses.get(name)
  const error =
    instance === undefined
      ? Reflect.construct<[], Error>(Error, [], type ?? Error)
      : serializer.readObject<Error>(Uint8Array.fromBase64(instance))

  const keys = [...markers, ...(brands?.split(' ') ?? []).map((brand) => brandPrefix + brand)]
  for (const symbol of keys.map((key) => Symbol.for(key)))
    if (!(symbol in error)) Object.defineProperty(error, symbol, { value: true })
  return error
}

function brandsOf(object: object | null): string[] {
  if (object === null) return []

  const keys = Object.getOwnPropertySymbols(object).map((symbol) => Symbol.keyFor(symbol) ?? '')
  const own = keys.filter((key) => key.startsWith(brandPrefix)).map((key) => key.slice(brandPrefix.length))
  return [...own, ...brandsOf(Object.getPrototypeOf(object) as object | null)]
}

function markersOf(error: object): string[] {
  const markers: string[] = []
  for (let owner: object | null = error; owner !== null; owner = Object.getPrototypeOf(owner) as object | null)
    for (const symbol of Object.getOwnPropertySymbols(owner)) {
      const key = Symbol.keyFor(symbol)
      if (key !== undefined && !key.startsWith(brandPrefix) && Reflect.get(error, symbol) === true) markers.push(key)
    }
  return markers
}

/** Prefers an instance without fields, because nested ones may hold credentials, or objects of classes that aren't registered. */
function instanceOf(error: Error, serializer: Serializer): string | undefined {
  const blank = Object.setPrototypeOf(new Error(), Object.getPrototypeOf(error) as object) as Error
  for (const candidate of [blank, error]) {
    try {
      const bytes = serializer.encode(candidate)
      if (bytes.length <= maxInstanceBytes && serializer.readObject(bytes) instanceof error.constructor) return bytes.toBase64()
    } catch {
      // The class is not registered, or it encodes itself and needs its fields for that.
    }
  }
  return undefined
}
