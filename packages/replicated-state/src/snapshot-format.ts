import { HeapBuffer } from '@copycat/buffer'
import { latin1FromBytes, writeLatin1 } from '@copycat/buffer/internal'
import { SessionExpiredError } from '@copycat/protocol'
import { decodeError, encodeError, type OperationResult } from '@copycat/protocol/wire'
import { maxSnapshotChunkBytes, type SnapshotInstallation } from '@copycat/state-machine'
import type { ClockOffset } from '@copycat/state-machine/runtime'
import { CopycatError, type LogIndex, markDisposable } from '@copycat/utils'
import type { LoggedConfiguration } from '@copycat/raft-types'
import { decodeConfiguration, encodeConfiguration } from './entries/configuration.ts'
import { readOrigin, writeOrigin } from './entries/origin.ts'
import { Session } from './sessions/session.ts'
import type { EndReason, SessionCapture } from './sessions/session-capture.ts'
import { type KeptBatch, type PooledEvent, SessionEvents } from './sessions/session-events.ts'

/** The version of the snapshot format below. A reader refuses any other version. */
const version = 1

/** The tag byte of each kind of record in a snapshot chunk. */
const kinds = { end: 0, reason: 1, session: 2, result: 3, events: 4 } as const

/** The tag byte of each kind of stored result: no value, bytes, or an error. */
const results = { none: 0, bytes: 1, error: 2 } as const

/** The position in the log at which a snapshot was taken. */
export interface StatePosition {
  /** The last entry that the snapshot holds. */
  readonly lastApplied: LogIndex
  /** Logged time of that entry. */
  readonly lastTime: number
  readonly clockOffset: ClockOffset
  readonly restoredAtIndex: LogIndex
  readonly hasCommands: boolean
  /** The newest configuration among these entries; undefined: the cluster still has the one with which it was bootstrapped. */
  readonly configuration: LoggedConfiguration | undefined
  /** What `ControlState.snapshot` has written. It follows the configuration, with a u32 of its length. */
  readonly control: Uint8Array
}

/** The result of {@link readState}: the decoded header and sessions, and the state machine's undecoded chunks. */
export interface RestoredState extends StatePosition {
  /** All sessions, in ascending order of their ids. */
  readonly sessions: readonly Session[]
  readonly reasons: readonly EndReason[]
  /** The chunks of the state machine, as it has written them. */
  readonly machine: Iterable<Uint8Array>
}

/**
 * Writes the replicated state as chunks of at most `maxSnapshotChunkBytes` bytes, unless a single result or event is
 * larger. Each is made when it is taken. The first chunks are records, little endian: a header ({@link writeHeader}),
 * why sessions ended, then each session followed by its results and events; a record of kind `end` closes them.
 * The chunks of the state machine follow unchanged.
 */
export function writeState(
  position: StatePosition,
  sessions: SessionCapture,
  machine: Iterable<Uint8Array>,
): IterableIterator<Uint8Array> {
  const own = machine[Symbol.iterator]()
  const chunks = generateChunks(position, sessions, own)
  // `return()` skips the `finally` of a generator that has not started. Start it, so that the captures are always closed.
  chunks.next()
  return chunks as IterableIterator<Uint8Array>
}

function* generateChunks(
  position: StatePosition,
  sessions: SessionCapture,
  machine: Iterator<Uint8Array>,
): Generator<Uint8Array | undefined, void> {
  let isMachineDone = false
  try {
    yield undefined
    const out = new ChunkWriter()
    writeHeader(out.buffer, position)

    for (const [session, error] of sessions.reasons) {
      out.buffer.writeUint8(kinds.reason).writeSafeInteger(session)
      writeBytes(out.buffer, encodeError(error))
      if (out.isFull) yield out.take()
    }

    const pool = new Map<PooledEvent, number>()
    for (let session = sessions.take(); session !== undefined; session = sessions.take()) {
      writeSession(out.buffer, session)
      if (out.isFull) yield out.take()

      for (let sequence = session.acknowledgedSequence + 1; sequence <= session.lastSequence; sequence++) {
        out.buffer.writeUint8(kinds.result)
        writeResult(out.buffer, session.resultOf(sequence))
        if (out.isFull) yield out.take()
      }

      for (const batch of session.events?.batchesAfter(0, Infinity) ?? []) {
        writeBatch(out.buffer, batch, pool)
        if (out.isFull) yield out.take()
      }
    }

    out.buffer.writeUint8(kinds.end)
    yield out.take()
    sessions.close()

    for (let step = machine.next(); step.done !== true; step = machine.next()) yield step.value
    isMachineDone = true
  } finally {
    sessions.close()
    if (!isMachineDone) machine.return?.()
  }
}

/**
 * Reads what `writeState` has written.
 * @throws {RangeError} when it is no such snapshot, or of a newer version.
 */
export function* readState(chunks: Iterable<Uint8Array>): SnapshotInstallation<RestoredState> {
  const iterator = chunks[Symbol.iterator]()
  const next = (): HeapBuffer => {
    const step = iterator.next()
    if (step.done === true) throw new RangeError('a snapshot ends in the middle of its sessions')
    return HeapBuffer.wrap(step.value)
  }

  let input = next()
  const position = readHeader(input)

  const sessions: Session[] = []
  const reasons: EndReason[] = []
  const pool: PooledEvent[] = []
  for (;;) {
    if (input.remaining === 0) {
      yield
      input = next()
    }

    switch (input.readUint8()) {
      case kinds.end:
        return { ...position, sessions, reasons, machine: { [Symbol.iterator]: () => iterator } }
      case kinds.reason:
        reasons.push([input.readSafeInteger(), readReason(input)])
        break
      case kinds.session:
        sessions.push(readSession(input))
        break
      case kinds.result:
        sessions.at(-1)!.record(readResult(input))
        break
      case kinds.events:
        sessions.at(-1)!.events!.restore(readBatch(input, pool))
        break
      default:
        throw new RangeError('a snapshot has an unknown record')
    }
  }
}

/**
 * Encodes the header of a snapshot: u8 version, u64 last applied, u64 last time, u64 index of the configuration, u32 its length
 * and its bytes, u32 length and bytes of the control state, f64 offset of the time of day, u64 logged time since which it holds,
 * u64 start index of a restored cluster, u8 whether there were commands.
 */
function writeHeader(out: HeapBuffer, position: StatePosition): void {
  out.writeUint8(version).writeSafeInteger(position.lastApplied).writeSafeInteger(position.lastTime)
  writeLoggedConfiguration(out, position.configuration)
  writeBytes(out, position.control)
  out.writeDouble(position.clockOffset.millis).writeSafeInteger(position.clockOffset.since)
  out.writeSafeInteger(position.restoredAtIndex).writeUint8(Number(position.hasCommands))
}

/**
 * Reads the beginning of the first chunk.
 * @throws as {@link readState}.
 */
export function readHeader(input: HeapBuffer): StatePosition {
  const format = input.readUint8()
  if (format !== version) throw new RangeError(`a snapshot has format ${format}; this version reads ${version}`)

  return {
    lastApplied: input.readSafeInteger(),
    lastTime: input.readSafeInteger(),
    configuration: readLoggedConfiguration(input),
    control: readBytes(input),
    clockOffset: { millis: input.readDouble(), since: input.readSafeInteger() },
    restoredAtIndex: input.readSafeInteger(),
    hasCommands: input.readUint8() === 1,
  }
}

/** Collects records until they fill a chunk. */
class ChunkWriter {
  readonly buffer = HeapBuffer.allocate()

  /** Whether the next record belongs into the next chunk. */
  get isFull(): boolean {
    return this.buffer.position >= maxSnapshotChunkBytes / 2
  }

  take(): Uint8Array {
    const chunk = this.buffer.flip().readBytes(this.buffer.remaining)
    this.buffer.clear()
    return markDisposable(chunk)
  }
}

/** A missing configuration is written as index 0 with no bytes. */
function writeLoggedConfiguration(out: HeapBuffer, logged: LoggedConfiguration | undefined): void {
  out.writeSafeInteger(logged?.index ?? 0)
  writeBytes(out, logged === undefined ? new Uint8Array(0) : encodeConfiguration(logged.configuration))
}

function readLoggedConfiguration(input: HeapBuffer): LoggedConfiguration | undefined {
  const index = input.readSafeInteger()
  const bytes = readBytes(input)
  return index === 0 ? undefined : { index, configuration: decodeConfiguration(bytes) }
}

const sessionFlags = { hasEvents: 1, isDisconnected: 2 }

function writeSession(out: HeapBuffer, session: Session): void {
  const { id, client, timeout, acknowledgedSequence, lastRenewal, events, origin } = session
  const name = new Uint8Array(client.length)
  writeLatin1(name, 0, client)

  out.writeUint8(kinds.session).writeSafeInteger(id)
  writeBytes(out, name)
  out.writeUint32(timeout)
  writeOrigin(out, origin)
  out.writeDouble(origin.startedAt).writeSafeInteger(acknowledgedSequence).writeSafeInteger(lastRenewal)

  let flags = 0
  if (events !== undefined) flags |= sessionFlags.hasEvents
  if (!session.isConnected) flags |= sessionFlags.isDisconnected
  out.writeUint8(flags)

  if (events === undefined) return
  out.writeSafeInteger(events.lastIndex).writeSafeInteger(events.acknowledged).writeSafeInteger(events.lostThrough)
}

function readSession(input: HeapBuffer): Session {
  const id = input.readSafeInteger()
  const name = readBytes(input)
  const client = latin1FromBytes(name, 0, name.length)
  const timeout = input.readUint32()
  const origin = { ...readOrigin(input), startedAt: input.readDouble() }
  const session = new Session(id, client, timeout, origin)

  const acknowledgedSequence = input.readSafeInteger()
  const lastRenewal = input.readSafeInteger()
  const flags = input.readUint8()
  const position = { acknowledgedSequence, lastRenewal, isConnected: (flags & sessionFlags.isDisconnected) === 0 }

  const events = (flags & sessionFlags.hasEvents) === 0 ? undefined : new SessionEvents()
  if (events !== undefined) {
    events.lastIndex = input.readSafeInteger()
    events.acknowledged = input.readSafeInteger()
    events.lostThrough = input.readSafeInteger()
  }

  session.restore(position, events)
  return session
}

function writeResult(out: HeapBuffer, result: OperationResult): void {
  if (result === undefined) {
    out.writeUint8(results.none)
  } else if (CopycatError.is(result)) {
    out.writeUint8(results.error)
    writeBytes(out, encodeError(result))
  } else if (typeof result !== 'string') {
    out.writeUint8(results.bytes)
    writeBytes(out, result)
  } else {
    const bytes = new Uint8Array(result.length)
    writeLatin1(bytes, 0, result)
    out.writeUint8(results.bytes)
    writeBytes(out, bytes)
  }
}

function readResult(input: HeapBuffer): OperationResult {
  const kind = input.readUint8()
  if (kind === results.none) return undefined

  const bytes = readBytes(input)
  return kind === results.error ? decodeError(bytes) : bytes
}

/**
 * Writes u64 index, u64 previous index, u32 count and the events. If any of them is pooled, the index is 0, and an additional
 * first event holds the real index and a u32 for each other event: 0 if it is not pooled, and otherwise its number in the
 * snapshot, from 1. A pooled event is empty except where it first occurs.
 *
 * A reader notices only after the last record that its code is outdated, so it would take a new kind of record for damage.
 */
function writeBatch(out: HeapBuffer, { index, previousIndex, events, pooled }: KeptBatch, pool: Map<PooledEvent, number>): void {
  out.writeUint8(kinds.events)
  if (pooled === undefined) {
    out.writeSafeInteger(index).writeSafeInteger(previousIndex).writeUint32(events.length)
    for (const bytes of events) writeBytes(out, bytes)
    return
  }

  out
    .writeSafeInteger(0)
    .writeSafeInteger(previousIndex)
    .writeUint32(1 + events.length)
  out.writeUint32(8 + 4 * events.length).writeSafeInteger(index)

  let nextPooled = 0
  const contents: Uint8Array[] = []
  for (const bytes of events) {
    const event = pooled[nextPooled]?.bytes === bytes ? pooled[nextPooled++] : undefined
    contents.push(event !== undefined && pool.has(event) ? new Uint8Array(0) : bytes)
    out.writeUint32(event === undefined ? 0 : pool.getOrInsert(event, pool.size + 1))
  }
  for (const bytes of contents) writeBytes(out, bytes)
}

function readBatch(input: HeapBuffer, pool: PooledEvent[]): Omit<KeptBatch, 'bytes'> {
  const index = input.readSafeInteger()
  const previousIndex = input.readSafeInteger()
  const contents: Uint8Array[] = []
  for (let count = input.readUint32(); count > 0; count--) contents.push(readBytes(input))
  if (index > 0) return { index, previousIndex, events: contents, pooled: undefined }

  const header = HeapBuffer.wrap(contents.shift()!)
  const batch = { index: header.readSafeInteger(), previousIndex, events: [] as Uint8Array[], pooled: [] as PooledEvent[] }
  for (const bytes of contents) {
    const number = header.readUint32()
    if (number > pool.length) pool.push({ bytes, holders: 0 })
    if (number > 0) batch.pooled.push(pool[number - 1]!)
    batch.events.push(number > 0 ? batch.pooled.at(-1)!.bytes : bytes)
  }
  return batch
}

function readReason(input: HeapBuffer): SessionExpiredError {
  return new SessionExpiredError(decodeError(readBytes(input)).message)
}

function writeBytes(out: HeapBuffer, bytes: Uint8Array): void {
  out.writeUint32(bytes.length).writeBytes(bytes)
}

/**
 * Reads a u32 length and that many bytes. Returns a copy, so that the chunk can be freed.
 * @returns a copy: the chunk itself need not be kept.
 */
function readBytes(input: HeapBuffer): Uint8Array {
  return input.readBytes(input.readUint32())
}
