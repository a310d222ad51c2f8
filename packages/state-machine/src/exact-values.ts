import { SerializationError, Serializer } from '@copycat/serializer'
import { type InstanceTest, joinBytes, shareClass } from '@copycat/utils'
import { containerKind } from './containers.ts'

// The serializer carries data between programs, and drops what does not matter for that: a missing prototype, the difference
// between a Uint8Array and a Buffer, whether an object is frozen. A handler can observe all of these, so a snapshot must keep
// them. They are written after the value, as a list of adjustments that refer to its objects.

/** With references, an object that the value holds twice is one object again after decoding. */
// Decides replicated state.
const serializer = /* @__PURE__ */ new Serializer({ keepReferences: true, maxDepth: 250, maxSize: Infinity })

/** For what a handler stores. Whether that throws must not depend on the release, so it keeps to the types of revision 1. */
const firstSerializer = /* @__PURE__ */ serializer.atRevision(() => 1)

/** Precedes `[value, adjustments]`. No MessagePack value starts with this byte. */
// Decides replicated state.
const adjustedMarker = 0xc1

/** Longer typed arrays are not searched for added properties, because that would list every index. */
// Decides replicated state.
const maxSearchedBytes = 64

type Adjustment =
  | readonly [target: object, kind: 'bare' | 'bytes' | 'frozen' | 'closed']
  | readonly [target: object, kind: 'property', key: string, descriptor: PropertyDescriptor]

/** A value, and the way to it. Paths are only spelled out for errors. */
interface Place<T = object> {
  readonly value: T
  readonly parent: Place | undefined
  readonly key: unknown
  readonly step: 'property' | 'get' | 'keys'
}

/** A value would not behave the same after a snapshot. */
export class UnstorableValueError extends SerializationError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'UnstorableValueError')

  /** The place of the offending value, such as `state.orders[3].total`. */
  readonly path: string
  readonly reason: string

  constructor(path: string, reason: string, cause?: unknown) {
    super(`${path} cannot be written to a snapshot: ${reason}`, cause)
    this.path = path
    this.reason = reason
  }
}

/**
 * Encodes a value so that {@link decodeExactly} gives one that behaves the same.
 * @param name what error messages call the value.
 * @param owner an object that the value must not refer to, because it is not restored together with the value.
 * @throws {UnstorableValueError}
 */
export function encodeExactly(value: unknown, name: string, owner?: object): Uint8Array {
  return encodeWith(serializer, value, name, owner)
}

/**
 * Like {@link encodeExactly}, for a collection that encodes its values while a handler runs, and so on every member.
 * @throws {UnstorableValueError}
 */
export function encodeInHandler(value: unknown, name: string): Uint8Array {
  return encodeWith(firstSerializer, value, name)
}

function encodeWith(writer: Serializer, value: unknown, name: string, owner?: object): Uint8Array {
  const { adjustments, builtIns } = new Inspection(value, name, owner)
  try {
    if (adjustments.length === 0) return writer.encode(value)
    return joinBytes([Uint8Array.of(adjustedMarker), writer.encode([value, adjustments])])
  } catch (error) {
    const culprit = builtIns.find((place) => !isSerializable(writer, place.value))
    if (culprit === undefined) throw new UnstorableValueError(name, (error as Error).message, error)
    throw new UnstorableValueError(pathOf(culprit), `this ${classOf(culprit.value)} is not plain data`, error)
  }
}

/** Reads the bytes of {@link encodeExactly}, or those of a plain `Serializer`. */
export function decodeExactly<T>(bytes: Uint8Array): T {
  if (bytes[0] !== adjustedMarker) return serializer.readObject<T>(bytes)

  const [value, adjustments] = serializer.readObject<[T, Adjustment[]]>(bytes, 1)
  for (const [target, kind, key, descriptor] of adjustments) {
    if (kind === 'property') Object.defineProperty(target, key, descriptor)
    else if (kind === 'frozen') Object.freeze(target)
    else if (kind === 'closed') Object.preventExtensions(target)
    else Object.setPrototypeOf(target, kind === 'bare' ? null : Uint8Array.prototype)
  }
  return value
}

/** Visits every object of a value once, without running any of the application's code. */
class Inspection {
  readonly adjustments: Adjustment[] = []
  /** The dates, errors, typed arrays and so on. Only the serializer knows which of them it supports. */
  readonly builtIns: Place[] = []
  private readonly places = new Map<object, Place>()
  private readonly views = new Map<ArrayBufferLike, { readonly place: Place; readonly start: number; readonly end: number }[]>()
  private readonly owner: object | undefined

  constructor(root: unknown, name: string, owner: object | undefined) {
    this.owner = owner
    this.add(root, undefined, name, 'property')
    for (const place of this.places.values()) this.visit(place)

    for (const views of this.views.values()) {
      views.sort((a, b) => a.start - b.start)
      const overlap = views.findIndex(({ start }, index) => index > 0 && start < views[index - 1]!.end)
      if (overlap > 0) reject(views[overlap]!.place, `it shares its memory with ${pathOf(views[overlap - 1]!.place)}`)
    }
  }

  private add(value: unknown, parent: Place | undefined, key: unknown, step: Place['step']): void {
    if (typeof value === 'function' || typeof value === 'symbol') reject({ value, parent, key, step }, `it is a ${typeof value}`)
    if (typeof value === 'object' && value !== null && !this.places.has(value))
      this.places.set(value, { value, parent, key, step })
  }

  private visit(place: Place): void {
    const { value } = place
    if (value === this.owner) reject(place, 'it refers back to the whole state')

    const kind = containerKind(value)
    // Not `instanceof`, which fails for the objects of another realm, as under Jest.
    const tag = Object.prototype.toString.call(value).slice(8, -1)
    if (kind === undefined && tag === 'Object') reject(place, `it is an instance of ${classOf(value)}`)

    if (kind === undefined) this.builtIns.push(place)
    if (kind === 'bare') this.adjustments.push([value, 'bare'])
    if (tag === 'Uint8Array' && !('readUInt8' in value)) this.adjustments.push([value, 'bytes'])

    if (tag === 'Map' || tag === 'Set') this.visitEntries(place)
    if (tag === 'ArrayBuffer') this.addView(place, new Uint8Array(value as ArrayBuffer))
    if (ArrayBuffer.isView(value)) this.addView(place, value)

    const isFrozen = !ArrayBuffer.isView(value) && Object.isFrozen(value)
    if (!ArrayBuffer.isView(value) || value.byteLength <= maxSearchedBytes) this.visitProperties(place, tag, isFrozen)
    if (!Object.isExtensible(value)) this.adjustments.push([value, isFrozen ? 'frozen' : 'closed'])
  }

  private visitEntries(place: Place): void {
    let index = 0
    for (const [key, item] of (place.value as Map<unknown, unknown>).entries()) {
      this.add(key, place, index, 'keys')
      this.add(item, place, key, 'get')
      index += 1
    }
  }

  private visitProperties(parent: Place, tag: string, isFrozen: boolean): void {
    const { value } = parent
    const keys = Reflect.ownKeys(value)
    // The serializer writes the fields of a plain object, and the items of an array, whose keys come before `length`.
    let written = 0
    if (tag === 'Object') written = keys.length
    if (tag === 'Array') written = keys.lastIndexOf('length')

    const indexes = ArrayBuffer.isView(value) && 'length' in value ? Number(value.length) : 0
    for (let index = indexes; index < keys.length; index++) {
      const key = keys[index]!
      // A stack differs from server to server anyway.
      if ((tag === 'Error' && key === 'stack') || (tag === 'Array' && index === written)) continue

      if (typeof key === 'symbol') reject({ value, parent, key, step: 'property' }, 'its key is a symbol')
      const descriptor = Object.getOwnPropertyDescriptor(value, key)!
      if (!('value' in descriptor)) reject({ value, parent, key, step: 'property' }, 'it is a getter or a setter')

      this.add(descriptor.value, parent, key, 'property')
      const isOrdinary = descriptor.enumerable! && (isFrozen || (descriptor.writable! && descriptor.configurable!))
      if (index >= written || !isOrdinary) this.adjustments.push([value, 'property', key, descriptor])
    }
  }

  private addView(place: Place, { buffer, byteOffset, byteLength }: ArrayBufferView): void {
    if (byteLength === 0) return

    this.views.getOrInsert(buffer, []).push({ place, start: byteOffset, end: byteOffset + byteLength })
  }
}

function reject(place: Place<unknown>, reason: string): never {
  throw new UnstorableValueError(pathOf(place), reason)
}

function pathOf(last: Place<unknown>): string {
  let place = last
  let path = ''
  for (; place.parent !== undefined; place = place.parent) {
    const { key, step } = place
    const text = Object(key) === key ? '…' : String(key).slice(0, 100)
    if (step === 'keys') path = `.keys()[${text}]${path}`
    else if (step === 'get') path = `.get(${typeof key === 'string' ? `'${text}'` : text})${path}`
    else path = /^[a-z_$][\w$]*$/i.test(text) ? `.${text}${path}` : `[${text}]${path}`
  }

  return String(place.key) + path
}

function classOf(value: object): string {
  return (value.constructor as { readonly name?: string } | undefined)?.name ?? 'a class'
}

function isSerializable(writer: Serializer, value: object): boolean {
  try {
    return writer.encode(value).length > 0
  } catch {
    return false
  }
}
