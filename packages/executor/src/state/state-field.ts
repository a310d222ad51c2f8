import { Serializer } from '@copycat/serializer'
import { hashText, type SnapshotInstallation, mixHash, type Snapshottable } from '@copycat/state-machine'
import {
  CaptureError,
  containerKind,
  hashSnapshot,
  type Installable,
  installParts,
  isSnapshottable,
  OutdatedCodeError,
  partChunks,
} from '@copycat/state-machine/internal'
import { joinBytes } from '@copycat/utils'
import { sampleHash } from './sample-hash.ts'

/** Longest chunk of plain data, in bytes. */
const chunkBytes = 256 * 1024

/** How many values of each property are hashed. That takes about 2 ms. */
const sampleSize = 10_000

/** With references, an object that the state holds twice is one object again after an install. */
const serializer = /* @__PURE__ */ new Serializer({ keepReferences: true, maxDepth: 250, maxSize: Infinity })

type Properties = Record<string, unknown>

/** The first record of a snapshot of the field `state`. The chunks of its parts (objects with their own `snapshot()`) follow. */
interface Header {
  /** The properties that hold plain data. */
  readonly plain: Properties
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

  /** @param machine must still be in its initial state. @throws {CaptureError} */
  constructor(machine: { state: unknown }) {
    this.machine = machine
    const { state } = machine
    this.isObject = isObject(state) && containerKind(state) === 'object' && !isSnapshottable(state)
    for (const [name, value] of Object.entries(this.properties)) {
      const isPart = isObject(value) && isSnapshottable(value)
      const chunks = isPart ? [...value.snapshot()] : [this.encode(value, { [name]: value })]
      this.declared.set(name, { isPart, chunks, hash: hashOf(value, isPart) })
    }
  }

  /** @throws {CaptureError} */
  snapshot(): Iterable<Uint8Array> {
    const { properties } = this
    const declared = [...this.declared.keys()]
    const parts = declared.filter((name) => this.isPart(name))
    const plain = Object.fromEntries(Object.entries(properties).filter(([name]) => !this.isPart(name)))
    const changed = declared.filter((name) => this.changeOf(name) !== 0)
    const bytes = this.encode({ plain, parts, declared, changed } satisfies Header, plain)
    const snapshot = function* (): Generator<Uint8Array, void, undefined> {
      for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes)
    }
    return partChunks([{ snapshot }, ...parts.map((name) => properties[name] as Snapshottable)])
  }

  /** Plain data is installed in one step, and parts in slices. @throws {OutdatedCodeError} */
  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    // The header comes first, and tells which parts follow it.
    const installables: Installable[] = [
      { install: (own) => void installables.push(...this.installHeader(serializer.readObject(joinBytes([...own])))) },
    ]
    yield* installParts(installables, chunks)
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
    return hash === initial ? 0 : mixHash(hashText(name), hash) | 1
  }

  /** Installs the plain properties from a snapshot's header. @returns for each part, the object that installs its chunks. */
  private installHeader({ plain, parts, declared, changed }: Header): Installable[] {
    const { machine, properties } = this
    for (const name of declared) {
      if (this.declared.has(name) && this.isPart(name) === parts.includes(name)) continue
      if (this.declared.has(name) || changed.includes(name))
        throw new OutdatedCodeError(`'${name}' in the state of ${machine.constructor.name}`, 'a snapshot')
      delete plain[name]
    }
    for (const [name, { isPart, chunks }] of this.declared) {
      if (declared.includes(name)) continue
      if (isPart) (properties[name] as Snapshottable).install(chunks)
      else plain[name] = serializer.readObject(chunks[0]!)
    }
    if (this.isObject) {
      // Update the `state` object in place, because `configure` may have kept a reference to it.
      for (const name of Object.keys(properties)) if (!this.isPart(name)) delete properties[name]
      Object.defineProperties(properties, Object.getOwnPropertyDescriptors(plain))
    } else if (!this.isPart('state')) machine.state = plain['state']
    return parts.map((name) => (this.isPart(name) ? (properties[name] as Snapshottable) : { install: (own) => void [...own] }))
  }

  /** Serializes `value`. @param properties searched after a failure, to name the property that cannot be serialized. */
  private encode(value: unknown, properties: Properties): Uint8Array {
    try {
      return serializer.encode(value)
    } catch (cause) {
      const name = Object.keys(properties).find((each) => !isPlain(properties[each]))
      const path = this.isObject && name !== undefined ? `state.${name}` : 'state'
      throw new CaptureError(this.machine.constructor.name, path, cause)
    }
  }
}

function hashOf(value: unknown, isPart: boolean): number {
  return isPart ? hashSnapshot((value as Snapshottable).snapshot()) : sampleHash(value, sampleSize)
}

function isPlain(value: unknown): boolean {
  try {
    return serializer.encode(value).length > 0
  } catch {
    return false
  }
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
