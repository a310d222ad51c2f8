import { hashText, type SnapshotInstallation, mixHash, type Snapshottable } from '@copycat/state-machine'
import {
  containerKind,
  decodeExactly,
  encodeExactly,
  hashSnapshot,
  type Installable,
  installParts,
  isSnapshottable,
  partChunks,
  UnstorableValueError,
} from '@copycat/state-machine/internal'
import { OutdatedCodeError } from '@copycat/state-machine/runtime'
import { CaptureError } from './capture-error.ts'
import { joinBytes } from '@copycat/utils'
import { sampleHash } from './sample-hash.ts'

/** Longest chunk of plain data, in bytes. */
const chunkBytes = 256 * 1024

/** How many values of each property are hashed. That takes about 2 ms. */
// Decides the state hash.
const sampleSize = 10_000

type Properties = Record<string, unknown>

/** The first record of a snapshot. The plain data follows, and then the parts (objects with their own `snapshot()`). */
interface Header {
  /** The names of the parts, in the order of their chunks. */
  readonly parts: readonly string[]
  /**
   * The properties of the initial `state` in the code that wrote the snapshot, and those that no longer have their initial value.
   */
  readonly declared: readonly string[]
  readonly changed: readonly string[]
}

/** A property of the initial `state`, with the hash and the encoding of its initial value. */
interface Declared {
  readonly isPart: boolean
  readonly hash: number
  /** The initial value, encoded: the snapshot chunks of a part, or a single chunk of plain data. */
  readonly chunks: readonly Uint8Array[]
}

/**
 * The field `state` of a state machine. It holds plain data, which is copied at once, or a *part*, which has a `snapshot()` of
 * its own. If it is a plain object, each property may be either.
 *
 * Two releases of a class may declare different properties. A property that still has its initial value is ignored, so that
 * both releases have the same hash and can read each other's snapshots.
 */
export class StateField {
  private readonly machine: { state: unknown }
  private readonly isObject: boolean
  private readonly declared = new Map<string, Declared>()
  /**
   * The hashes of the initial values that came from a snapshot. They differ from this instance's own if a value is something like
   * `Date.now()`, and still must not count as changes.
   */
  private readonly inherited = new Map<string, number>()

  /**
   * @param machine must still be in its initial state.
   * @throws {CaptureError}
   */
  constructor(machine: { state: unknown }) {
    this.machine = machine
    const { state } = machine
    this.isObject = isObject(state) && containerKind(state) === 'object' && !isSnapshottable(state)

    for (const [name, value] of Object.entries(this.properties)) {
      const isPart = isObject(value) && isSnapshottable(value)
      const chunks = isPart ? Array.from(value.snapshot(), (chunk) => new Uint8Array(chunk)) : [this.encode({ [name]: value })]
      this.declared.set(name, { isPart, chunks, hash: hashOf(value, isPart) })
    }

    this.encodePlainData()
  }

  /** The path of a property whose initial value is different in another instance of the same class. */
  initialDifference(other: StateField): string | undefined {
    const [name] = [...this.declared].find(([each, { hash }]) => other.declared.get(each)?.hash !== hash) ?? []
    return name === undefined ? undefined : this.pathOf(name)
  }

  /**
   * Encodes everything except the contents of the parts.
   * @throws {CaptureError}
   */
  encodePlainData(): Uint8Array {
    const { properties, machine } = this
    if (!isObject(properties) || containerKind(properties) !== 'object')
      throw new CaptureError(machine.constructor.name, 'state', 'it is no longer a plain object', 'Change its properties instead')

    const descriptors = Object.getOwnPropertyDescriptors(properties)
    const parts = new Set<unknown>()
    for (const name of this.declared.keys()) {
      if (!this.isPart(name)) continue

      const part: unknown = descriptors[name]?.value
      if (!isObject(part) || !isSnapshottable(part) || parts.has(part)) {
        const remedy = 'Keep the object that it had at first, and change the contents of that'
        throw new CaptureError(machine.constructor.name, this.pathOf(name), 'it no longer has a snapshot() of its own', remedy)
      }

      parts.add(part)
      // The placeholder keeps the order of the properties.
      descriptors[name]!.value = null
    }

    const plain = Object.defineProperties({}, descriptors)
    return this.encode(Object.isExtensible(properties) ? plain : Object.preventExtensions(plain))
  }

  /** @throws {CaptureError} */
  snapshot(): Iterable<Uint8Array> {
    const { properties } = this
    const declared = [...this.declared.keys()]
    const parts = declared.filter((name) => this.isPart(name))
    const bytes = this.encodePlainData()
    const changed = declared.filter((name) => this.changeOf(name) !== 0)

    const snapshot = function* (): Generator<Uint8Array, void, undefined> {
      yield encodeExactly({ parts, declared, changed } satisfies Header, 'header')
      for (let offset = 0; offset < bytes.length; offset += chunkBytes) yield bytes.subarray(offset, offset + chunkBytes)
    }
    return partChunks([{ snapshot }, ...parts.map((name) => properties[name] as Snapshottable)])
  }

  /**
   * Plain data is installed in one step, and parts in slices.
   * @throws {OutdatedCodeError}
   */
  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    // The header comes first, and tells which parts follow it.
    let unchanged: readonly string[] = []
    const install = ([first, ...rest]: Iterable<Uint8Array>): void => {
      const header = decodeExactly<Header>(first!)
      unchanged = header.declared.filter((name) => this.declared.has(name) && !header.changed.includes(name))
      installables.push(...this.installPlainData(header, decodeExactly(joinBytes(rest))))
    }

    const installables: Installable[] = [{ install }]
    yield* installParts(installables, chunks)

    this.inherited.clear()
    for (const name of unchanged) this.inherited.set(name, hashOf(this.properties[name], this.isPart(name)))
  }

  /**
   * Hashes the state. Of large plain data, only the sizes and the first values are hashed; a `VersionedMap` is hashed in full.
   */
  stateHash(): number {
    let hash = 0
    for (const name of this.declared.keys()) hash = (hash + this.changeOf(name)) | 0
    const added = Object.entries(this.properties).filter(([name]) => !this.declared.has(name))
    return added.length === 0 ? hash : mixHash(hash, hashOf(added, false))
  }

  private get properties(): Properties {
    return this.isObject ? (this.machine.state as Properties) : { state: this.machine.state }
  }

  private isPart(name: string): boolean {
    return this.declared.get(name)?.isPart === true
  }

  /** The hash of a property of the initial `state`; 0 while the property still has its initial value. */
  private changeOf(name: string): number {
    const { isPart, hash: initial } = this.declared.get(name)!
    const hash = hashOf(this.properties[name], isPart)
    return hash === (this.inherited.get(name) ?? initial) ? 0 : mixHash(hashText(name), hash) | 1
  }

  private pathOf(name: string): string {
    return this.isObject ? `state.${name}` : 'state'
  }

  /** @returns for each part of the snapshot, the object that installs its chunks. */
  private installPlainData({ parts, declared, changed }: Header, plain: Properties): Installable[] {
    const { machine, properties } = this
    const descriptors = new Map<string, PropertyDescriptor>(Object.entries(Object.getOwnPropertyDescriptors(plain)))

    for (const name of declared) {
      if (this.declared.has(name) && this.isPart(name) === parts.includes(name)) continue
      if (this.declared.has(name) || changed.includes(name))
        throw new OutdatedCodeError(`'${name}' in the state of ${machine.constructor.name}`, 'a snapshot')
      descriptors.delete(name)
    }

    for (const [name, { isPart, chunks }] of this.declared) {
      if (!declared.includes(name)) {
        if (isPart) (properties[name] as Snapshottable).install(chunks)
        const value = isPart ? null : decodeExactly<Properties>(chunks[0]!)[name]
        descriptors.set(name, { value, writable: true, enumerable: true, configurable: true })
      }
      if (isPart) descriptors.get(name)!.value = properties[name]
    }

    const state: unknown = this.isObject
      ? refill(properties, descriptors, Object.isExtensible(plain))
      : descriptors.get('state')?.value
    if (!Object.is(state, machine.state)) machine.state = state

    return parts.map((name) =>
      this.isPart(name) ? (this.properties[name] as Snapshottable) : { install: (own) => void [...own] },
    )
  }

  private encode(properties: Properties): Uint8Array {
    try {
      return encodeExactly(properties, 'state', this.properties)
    } catch (error) {
      if (!(error instanceof UnstorableValueError)) throw error
      const path = this.isObject ? error.path : error.path.replace('state.state', 'state')
      throw new CaptureError(this.machine.constructor.name, path, error.reason)
    }
  }
}

/**
 * Gives `state` exactly these properties. That happens in place, because `configure` may have kept a reference to it.
 * @returns `state`, or a new object if it is frozen or sealed in a way that prevents the change.
 */
function refill(state: object, descriptors: ReadonlyMap<string, PropertyDescriptor>, isExtensible: boolean): object {
  if (Object.isExtensible(state)) for (const name of Reflect.ownKeys(state)) Reflect.deleteProperty(state, name)

  const names = Object.keys(Object.fromEntries(descriptors))
  const fits =
    (Object.isExtensible(state) || !isExtensible)
    && names.every((name) => Reflect.defineProperty(state, name, descriptors.get(name)!))
    && Reflect.ownKeys(state).every((name, index) => name === names[index])

  const result = fits ? state : Object.defineProperties({}, Object.fromEntries(descriptors))
  return isExtensible ? result : Object.preventExtensions(result)
}

function hashOf(value: unknown, isPart: boolean): number {
  return isPart ? hashSnapshot((value as Snapshottable).snapshot()) : sampleHash(value, sampleSize)
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
