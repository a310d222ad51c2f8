import { HeapBuffer } from '@copycat/buffer'
import { type Operation, writeOperation } from '@copycat/protocol'
import type { Serializer } from '@copycat/serializer'
import { runToEnd, type SnapshotInstallation, UnmatchedOperation } from '@copycat/state-machine'
import { forwardNext, listChunks } from '@copycat/state-machine/internal'
import { firstRevision } from '@copycat/utils'
import type { CapturedTimer } from './timers/machine-timers.ts'

/** Version of the layout below; a reader refuses a newer one. */
const version = 1

/** Marker value of the interval for a timer that waits for a date. Such a timer never repeats. */
// Decides replicated state.
const byDate = -1

/** Upper bound on the encoded bytes of a timer, without its operation. */
const numbersBytes = 32

/**
 * The chunks of a snapshot, in this order:
 * 1. a header `[version, number of timers]`, with the state machine's code revision as a third item if it is above 1;
 * 2. the timers, as lists of `[due, interval, order, operation]`, where the operation has the bytes that it has in the log; a
 *    timer by date has the interval -1;
 * 3. the chunks of the state machine.
 */
export function snapshotChunks(
  timers: readonly CapturedTimer[],
  machine: Iterable<Uint8Array>,
  serializer: Serializer,
  revision: number,
): IterableIterator<Uint8Array> {
  const own = machine[Symbol.iterator]()
  const first = timerChunks(timers, serializer, revision)

  const iterator: IterableIterator<Uint8Array> = {
    [Symbol.iterator]: () => iterator,
    next: forwardNext((take) => {
      try {
        const step = first.next()
        return step.done === true ? take(own) : step
      } catch (error) {
        // Callers expect an iterator that throws to clean up after itself, as a generator does.
        own.return?.()
        throw error
      }
    }),
    // This must also work before the first chunk was taken: a captured map costs memory until it is released.
    return: () => {
      own.return?.()
      first.return()
      return { done: true, value: undefined }
    },
  }
  return iterator
}

function* timerChunks(
  timers: readonly CapturedTimer[],
  serializer: Serializer,
  revision: number,
): Generator<Uint8Array, void, undefined> {
  yield serializer.encode([version, timers.length, ...(revision > firstRevision ? [revision] : [])])
  if (timers.length === 0) return

  const out = HeapBuffer.allocate(128)
  yield* listChunks(
    timers,
    serializer,
    (timer) => timerFields(timer, serializer, out),
    (fields) => numbersBytes + fields[3].length,
  )
}

/** What {@link readSnapshot} finds. */
export interface ExecutorSnapshot {
  readonly revision: number
  readonly timers: readonly CapturedTimer[]
  /** The snapshot chunks of the state machine itself. They are read lazily, during iteration. */
  readonly machineChunks: Iterable<Uint8Array>
}

/**
 * Reads what {@link snapshotChunks} wrote.
 * @param decode makes an operation from its bytes.
 * @throws {RangeError} when the chunks end too early or have another version.
 */
export function* readSnapshot(
  chunks: Iterable<Uint8Array>,
  serializer: Serializer,
  decode: (bytes: Uint8Array) => Operation<unknown>,
): SnapshotInstallation<ExecutorSnapshot> {
  const iterator = chunks[Symbol.iterator]()
  const next = (): unknown => {
    const step = iterator.next()
    if (step.done === true) throw new RangeError('the snapshot is truncated')
    return serializer.readObject(step.value)
  }

  const [format, count, revision = 1] = next() as [number, number, number?]
  if (format !== version) throw new RangeError(`the snapshot has version ${format}, but this server reads version ${version}`)

  const timers: CapturedTimer[] = []
  while (timers.length < count) {
    for (const [due, interval, order, bytes] of next() as TimerFields[])
      timers.push({ due, isByDate: interval === byDate, interval: Math.max(0, interval), order, operation: decode(bytes) })
    yield
  }

  return { revision, timers, machineChunks: { [Symbol.iterator]: () => iterator } }
}

/** Extracts the state machine's own chunks from the output of {@link snapshotChunks}, dropping the header and the timers. */
export function machineChunks(chunks: Iterable<Uint8Array>, serializer: Serializer): Uint8Array[] {
  return [...readWithoutCode(chunks, serializer).machineChunks]
}

/** Reads a snapshot without decoding the operations of its timers. */
export function readWithoutCode(chunks: Iterable<Uint8Array>, serializer: Serializer): ExecutorSnapshot {
  return runToEnd(readSnapshot(chunks, serializer, (bytes) => new UndecodedOperation('', bytes)))
}

class UndecodedOperation extends UnmatchedOperation {
  static readonly operation = ''
}

type TimerFields = [due: number, interval: number, order: number, operation: Uint8Array]

function timerFields(
  { due, isByDate, interval, order, operation }: CapturedTimer,
  serializer: Serializer,
  out: HeapBuffer,
): TimerFields {
  try {
    return [due, isByDate ? byDate : interval, order, operationBytes(operation, serializer, out.clear())]
  } catch (cause) {
    throw new TypeError(`a timer has a ${operation.constructor.name} that cannot be written to a snapshot`, { cause })
  }
}

/**
 * The bytes that an operation has in the log.
 * @param out an empty buffer to work in.
 */
export function operationBytes(
  operation: Operation<unknown>,
  serializer: Serializer,
  out: HeapBuffer = HeapBuffer.allocate(128),
): Uint8Array {
  if (operation instanceof UnmatchedOperation)
    out.writeUint8(operation.name.length).writeLatin1(operation.name).writeBytes(operation.payload)
  else writeOperation(operation, out, serializer)
  return out.flip().readBytes(out.remaining)
}
