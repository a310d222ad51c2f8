import { Serializer } from '@copycat/serializer'
import {
  forEachInSlices,
  hashNumber,
  hashText,
  mixHash,
  SlicedState,
  type SnapshotInstallation,
  VersionedMap,
} from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { KeySequence } from './key-sequence.ts'

/**
 * A record that belongs to a session, such as a lock request or a subscription. Further fields must be numbers, booleans or
 * well-formed strings.
 * @experimental
 */
export interface SessionRequest {
  readonly session: SessionId
  /** Chosen by the client, and unique within its session. */
  readonly request: number
}

const serializer = /* @__PURE__ */ new Serializer()

/**
 * The requests that sessions have in a resource: lock holders, waiters, members, subscriptions. No operation scans the requests
 * of other sessions, and capturing or hashing the table takes the same short time whatever its size.
 * @experimental
 */
export class RequestTable<T extends SessionRequest> extends SlicedState {
  /** Keyed by strings, because a malicious client could choose request numbers whose hashes all collide in a `Map`. */
  private readonly requests = new VersionedMap<T>({
    codec: { encode: encodeRequest, decode: decodeRequest<T>, hash: hashRequest },
  })
  private readonly counts = new Map<SessionId, number>()

  get size(): number {
    return this.requests.size
  }

  get(session: SessionId, request: number): T | undefined {
    return this.requests.get(keyOf(session, request))
  }

  has(session: SessionId, request: number): boolean {
    return this.requests.has(keyOf(session, request))
  }

  /** Adds or replaces a request. Do not change it afterwards. */
  set(request: T): void {
    const previous = this.requests.set(keyOf(request.session, request.request), request)
    if (previous === undefined) this.count(request.session, 1)
  }

  delete({ session, request }: T): void {
    if (this.requests.delete(keyOf(session, request))) this.count(session, -1)
  }

  countOf(session: SessionId): number {
    return this.counts.get(session) ?? 0
  }

  /** The sessions that have requests. Their order differs between servers. */
  sessions(): Iterable<SessionId> {
    return this.counts.keys()
  }

  /** The requests of a session, in the order of their numbers. They may be deleted during the iteration. */
  *of(session: SessionId): Generator<T, void, undefined> {
    for (const [, request] of this.requests.entries(keyOf(session, 0))) {
      if (request.session !== session) return
      yield request
    }
  }

  /** All requests, in the order of their sessions and numbers. */
  *all(): Generator<T, void, undefined> {
    for (const [, request] of this.requests) yield request
  }

  /**
   * Visits all requests in ascending order of their ranks, in slices. Use it to rebuild an ordered index in `installInSlices`.
   * Requests of equal rank keep the order of {@link all}.
   */
  *forEachInOrder(rankOf: (request: T) => number, visit: (request: T) => void): SnapshotInstallation {
    const keys = new KeySequence()
    yield* forEachInSlices(this.requests, ([key, request]) => keys.insert(rankOf(request), key))
    yield* forEachInSlices(keys.between(-Infinity, Infinity), (key) => visit(this.requests.get(key)!))
  }

  snapshot(): Iterable<Uint8Array> {
    return this.requests.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.counts.clear()
    yield* this.requests.installInSlices(chunks)
    yield* forEachInSlices(this.all(), ({ session }) => this.count(session, 1))
  }

  private count(session: SessionId, change: number): void {
    const count = this.countOf(session) + change
    if (count === 0) this.counts.delete(session)
    else this.counts.set(session, count)
  }
}

/** Each number is prefixed with its digit count, so that the keys sort in numeric order. */
function keyOf(session: SessionId, request: number): string {
  const first = String(session)
  const second = String(request)
  return String.fromCharCode(first.length) + first + String.fromCharCode(second.length) + second
}

function encodeRequest(request: SessionRequest): Uint8Array {
  return serializer.encode(request)
}

function decodeRequest<T>(bytes: Uint8Array): T {
  return serializer.readObject<T>(bytes)
}

function hashRequest(request: SessionRequest): number {
  let hash = 0
  for (const field of Object.values(request) as unknown[])
    hash = mixHash(hash, typeof field === 'string' ? hashText(field) : hashNumber(Number(field)))
  return hash
}
