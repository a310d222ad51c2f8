import { Command, type OperationCodec, UnknownOperationError } from '@copycat/protocol'
import { noResult } from '@copycat/protocol/codecs'
import { type Changes, encodeOutcome, readOutcome } from './outcome.ts'
import { cursorKey, decodeValue, firstFieldKey, isTimerKey, lastIdKey, versionKey } from './stored-form.ts'
import { decodeTimer, maxTimerMillis } from './timer-table.ts'

/** One command of a restore has about this many bytes, counting `bytesPerWrite` for each write besides its key and value. */
const batchBytes = 32 * 1024
const bytesPerWrite = 32

/**
 * Writes part of a backup into a defined resource. It bypasses the handlers, so the leader accepts it only from an administrator,
 * and only for a resource that was created for the restore. The last one writes the version, which ends the restore.
 */
export class Restore extends Command {
  static readonly operation = 'defined.restore'
  static readonly codec: OperationCodec<Restore, void> = {
    write: ({ writes }, out) =>
      encodeOutcome({ base: 0, stamp: 0, writes, events: [], result: undefined, hasFailed: false }, out),
    read: (bytes, start, end) => new Restore(readOutcome(bytes, start, end).writes),
    ...noResult,
  }
  readonly writes: Changes['writes']

  constructor(writes: Changes['writes']) {
    super()
    this.writes = writes
  }
}

/** Packs writes into commands, keeping their order. */
export function* restoreCommands(writes: Iterable<readonly [string, string]>): Generator<Restore, void, undefined> {
  let batch = new Map<string, string>()
  let bytes = 0
  for (const [key, value] of writes) {
    const size = bytesPerWrite + key.length + value.length
    if (batch.size > 0 && bytes + size > batchBytes) {
      yield new Restore(batch)
      batch = new Map()
      bytes = 0
    }

    batch.set(key, value)
    bytes += size
  }

  if (batch.size > 0) yield new Restore(batch)
}

/**
 * Reads the fields of a {@link Restore} on the leader, and checks all that members decode when they apply it.
 * @throws {UnknownOperationError} when they are malformed.
 */
export function readRestored(bytes: Uint8Array, start: number, end: number): Changes {
  try {
    const { writes } = Restore.codec.read(bytes, start, end)
    for (const [key, value] of writes) if (value === null || !isRestorable(key, value)) throw new RangeError('a write is invalid')
    return { writes, events: [] }
  } catch (cause) {
    throw new UnknownOperationError(`the fields of operation '${Restore.operation}' cannot be read`, { cause })
  }
}

function isRestorable(key: string, value: string): boolean {
  if (key === versionKey) {
    const version = decodeValue(value)
    return Number.isSafeInteger(version) && (version as number) >= 1
  }

  if (key === lastIdKey) return Number.isSafeInteger(decodeValue(value))
  if (!isTimerKey(key)) return key >= firstFieldKey || key === cursorKey

  const { isByDate, millis, owner, attempts, failedSince } = decodeTimer(value)
  const isOnTime = typeof isByDate === 'boolean' && typeof millis === 'number' && Math.abs(millis) < maxTimerMillis
  return isOnTime && owner === 0 && attempts === 0 && failedSince === 0
}
