import { HeapBuffer } from '@copycat/buffer'
import { latin1FromBytes } from '@copycat/buffer/internal'
import type { ResourceId } from '@copycat/core/internal'
import { maxSnapshotChunkBytes, type SnapshotInstallation } from '@copycat/state-machine'
import { hashFormat } from '@copycat/state-machine/runtime'
import { joinBytes, type SessionId } from '@copycat/utils'
import type { ResourceCapture } from './resource-capture.ts'
import type { SmallState } from './small-state.ts'

/** Version of the layout below; a reader refuses a newer one. */
const version = 1

/** The first byte of each record in a snapshot: its kind. {@link writeResources} describes the layouts. */
const kinds = { end: 0, resource: 1, owner: 2, state: 3, piece: 4, idle: 5 } as const

/** A chunk ends with the first record that reaches this size, in bytes: making one must not take long. */
const chunkBytes = 16 * 1024

/** Header bytes of a record that holds state: u8 kind and u32 length. */
const stateHeaderBytes = 5

/** Maximum bytes of state in one record. */
const maxPieceBytes = maxSnapshotChunkBytes - stateHeaderBytes

/** A resource in a snapshot. */
export interface RestoredResource {
  readonly id: ResourceId
  readonly path: string
  readonly type: string
  /** Whether it comes from `defineResource`. */
  readonly isDefined: boolean
  /** Undefined if a release with another `hashFormat` wrote the snapshot. */
  readonly hash: number | undefined
  readonly oldestRevision: number
  /** Sessions that own something in the resource, so that it must be notified when they end. */
  readonly owners: readonly SessionId[]
  /**
   * The packed state of a small, idle resource; otherwise the chunks of its state machine. Iterate over all chunks or none,
   * before the next resource is read.
   */
  readonly state: SmallState | Iterable<Uint8Array>
}

/**
 * Writes resources as chunks of at most `maxSnapshotChunkBytes` bytes. Each is made when it is taken. They contain records,
 * little endian. A record never spans two chunks:
 * - the header: u8 version, u8 format of the hashes, u64 order of the next timer;
 * - a small, idle resource: u8 5, u64 id, string path, string type, u8 1 if it is defined, varint oldest revision, u32 hash of
 *   the state, varint length, state. A defined resource has the version of its definition as its revision;
 * - any other resource: u8 1, and the same fields up to the hash;
 * - each session that owns something there: u8 2, u64 session;
 * - each chunk of its state machine: u8 3, u32 length, bytes. A chunk that is too long for one record is cut into pieces. All but
 *   the last have the kind 4;
 * - the end: u8 0.
 */
export function writeResources(nextTimer: number, capture: ResourceCapture): IterableIterator<Uint8Array> {
  const chunks = chunksOf(nextTimer, capture)
  // A generator runs its `finally` only once it has started, so start it. Its first step yields at once.
  chunks.next()
  return chunks as IterableIterator<Uint8Array>
}

function* chunksOf(nextTimer: number, capture: ResourceCapture): Generator<Uint8Array | undefined, void> {
  let state: Iterator<Uint8Array> | undefined
  try {
    yield undefined
    let out = HeapBuffer.allocate().writeUint8(version).writeUint8(hashFormat).writeSafeInteger(nextTimer)
    const take = (): Uint8Array => {
      const chunk = out.flip().readBytes(out.remaining)
      out = HeapBuffer.allocate()
      return chunk
    }
    for (let captured = capture.take(); captured !== undefined; captured = capture.take()) {
      const { resource, hash, owners } = captured
      const isSmall = typeof captured.state === 'string'
      out
        .writeUint8(isSmall ? kinds.idle : kinds.resource)
        .writeSafeInteger(resource.id)
        .writeString(resource.path)
      out
        .writeString(resource.type.type)
        .writeUint8(resource.isDefined ? 1 : 0)
        .writeVarint(captured.oldestRevision)
        .writeInt32(hash)
      if (typeof captured.state === 'string') {
        out.writeVarint(captured.state.length).writeLatin1(captured.state)
      } else {
        state = captured.state
        for (const owner of owners) {
          if (out.position >= chunkBytes) yield take()
          out.writeUint8(kinds.owner).writeSafeInteger(owner)
        }
        for (let step = state.next(); step.done !== true; step = state.next()) {
          const bytes = step.value
          if (out.position > 0 && out.position + stateHeaderBytes + bytes.length > maxSnapshotChunkBytes) yield take()
          let at = 0
          for (; bytes.length - at > maxPieceBytes; at += maxPieceBytes) {
            writeState(out, kinds.piece, bytes.subarray(at, at + maxPieceBytes))
            yield take()
          }
          writeState(out, kinds.state, bytes.subarray(at))
          if (out.position >= chunkBytes) yield take()
        }
        state = undefined
      }
      if (out.position >= chunkBytes) yield take()
    }
    out.writeUint8(kinds.end)
    yield take()
  } finally {
    state?.return?.()
    capture.close()
  }
}

function writeState(out: HeapBuffer, kind: number, bytes: Uint8Array): void {
  out.writeUint8(kind).writeUint32(bytes.length).writeBytes(bytes)
}

/**
 * Reads what {@link writeResources} has written.
 * @param restore called with each resource, ascending by id. A generator that it returns is run to its end before the next
 *   resource.
 * @returns the sequence number for the next new timer (`TimerQueue.nextOrder`).
 * @throws {RangeError} when it is not such a snapshot, or of a newer version.
 */
export function* readResources(
  chunks: Iterable<Uint8Array>,
  restore: (resource: RestoredResource) => SnapshotInstallation | undefined,
): SnapshotInstallation<number> {
  const input = new RecordReader(chunks)
  const format = input.buffer.readUint8()
  if (format !== version) throw new RangeError(`a snapshot of resources has format ${format}; this version reads ${version}`)

  const hasUsableHashes = input.buffer.readUint8() === hashFormat
  const nextTimer = input.buffer.readSafeInteger()

  let kind = input.next()
  while (kind === kinds.resource || kind === kinds.idle) {
    const { buffer } = input
    const id = buffer.readSafeInteger()
    const path = buffer.readString()
    const type = buffer.readString()
    const isDefined = buffer.readUint8() === 1
    const oldestRevision = buffer.readVarint()
    const hash = buffer.readInt32()
    const resource = { id, path, type, isDefined, oldestRevision, hash: hasUsableHashes ? hash : undefined }

    if (kind === kinds.idle) {
      const state = latin1FromBytes(buffer.readView(buffer.readVarint()))
      kind = input.next()
      yield* restore({ ...resource, owners: [], state }) ?? []
    } else {
      const owners: SessionId[] = []
      for (kind = input.next(); kind === kinds.owner; kind = input.next()) owners.push(input.buffer.readSafeInteger())
      const states = function* (): Generator<Uint8Array, void, undefined> {
        for (; kind === kinds.state || kind === kinds.piece; kind = input.next()) yield input.state(kind === kinds.piece)
      }
      yield* restore({ ...resource, owners, state: states() }) ?? []
      // Skip the state records that `restore` did not read.
      for (; kind === kinds.state || kind === kinds.piece; kind = input.next()) input.state(kind === kinds.piece)
    }
    yield
  }

  if (kind !== kinds.end) throw new RangeError(`a snapshot of resources has an unexpected record of kind ${kind}`)
  return nextTimer
}

class RecordReader {
  buffer: HeapBuffer
  private readonly chunks: Iterator<Uint8Array>

  constructor(chunks: Iterable<Uint8Array>) {
    this.chunks = chunks[Symbol.iterator]()
    this.buffer = this.nextChunk()
  }

  /**
   * Continues to the next record.
   * @returns its kind.
   */
  next(): number {
    if (this.buffer.remaining === 0) this.buffer = this.nextChunk()
    return this.buffer.readUint8()
  }

  /**
   * Reads a chunk of a state machine.
   * @param isPiece whether this record has only a piece of it.
   */
  state(isPiece: boolean): Uint8Array {
    const first = this.buffer.readBytes(this.buffer.readUint32())
    if (!isPiece) return first

    const pieces = [first]
    for (let kind: number = kinds.piece; kind === kinds.piece;) {
      kind = this.next()
      if (kind !== kinds.piece && kind !== kinds.state)
        throw new RangeError('a snapshot of resources is missing a piece of state')
      pieces.push(this.buffer.readBytes(this.buffer.readUint32()))
    }
    return joinBytes(pieces)
  }

  private nextChunk(): HeapBuffer {
    const step = this.chunks.next()
    if (step.done === true) throw new RangeError('a snapshot of resources is truncated')
    return HeapBuffer.wrap(step.value)
  }
}
