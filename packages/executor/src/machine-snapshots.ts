import { forEachInSlices, mixHash, type SnapshotInstallation } from '@copycat/state-machine'
import type { MemoryCount } from '@copycat/state-machine/runtime'
import { countMemory, detach } from '@copycat/state-machine/internal'
import { readSnapshot, readWithoutCode, snapshotChunks } from './executor-snapshot.ts'
import { EntryCompaction, type Replayer } from './entry-compaction.ts'
import { decodeOperation } from './handler-table.ts'
import type { LiveEntries } from './live-entries.ts'
import type { MachineParts } from './machine-parts.ts'
import { reportSlowCapture } from './slow-capture.ts'

/** Estimated bytes of memory of an executor itself, and of each handler that it has registered. */
const executorBytes = 6_000
const handlerBytes = 650

/** The state of one state machine as a whole: its snapshots, its hash and its size. */
export class MachineSnapshots {
  /** The log entries that snapshots keep. Only set for a state machine with `compaction: 'entries'`. */
  readonly live: LiveEntries | undefined
  private readonly parts: MachineParts
  private readonly compaction: EntryCompaction | undefined
  /** Both are undefined if the state may have changed since they were computed. */
  private hash: number | undefined
  private memory: { bytes?: number } | undefined

  constructor(parts: MachineParts, replayer: Replayer) {
    this.parts = parts
    this.compaction = parts.machine.compaction === 'entries' ? new EntryCompaction(replayer, parts) : undefined
    this.live = this.compaction?.live
  }

  /** Call it whenever the state may have changed. */
  invalidate(): void {
    this.hash = undefined
    this.memory = undefined
  }

  stateHash(): number {
    const { state, timers, entries } = this.parts
    this.hash ??= mixHash(this.live?.hash ?? state.stateHash(), timers.stateHash + entries.revision - 1)
    return this.hash
  }

  *countMemory(): MemoryCount {
    const { machine, timers, entries, scope, sessions, serializer, handlers } = this.parts
    const foreign = [scope, scope.context, sessions.open, serializer]

    // A count takes several turns, and must not be kept if the state has changed meanwhile.
    const memory = (this.memory ??= {})
    memory.bytes ??= yield* countMemory([machine, timers, this.live, entries], foreign)
    return executorBytes + handlers.operations.length * handlerBytes + memory.bytes
  }

  /** @throws {CaptureError} when the field `state` holds something other than plain data, or another field has changed. */
  take(): IterableIterator<Uint8Array> {
    const { machine, state, scope, timers, serializer, entries } = this.parts
    state.otherFields?.checkSnapshot()

    return reportSlowCapture(scope.host, machine, () => {
      const captured = timers.capture()
      const chunks = detach((this.live ?? state).snapshot()[Symbol.iterator]())
      return snapshotChunks(captured, { [Symbol.iterator]: () => chunks }, serializer, entries.revision)
    })
  }

  /** Replaces the state and the timers with those of a snapshot, and forgets which log entries were cleaned. */
  *install(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    const { state, handlers, revisions, serializer, entries } = this.parts
    this.parts.timers.clear()
    this.invalidate()
    entries.clear()

    const { revision, timers, machineChunks } = yield* readSnapshot(chunks, serializer, (bytes) =>
      decodeOperation(handlers.findKept(revisions.type, bytes), bytes, 0, bytes.length, serializer),
    )
    if (this.compaction !== undefined) return this.compaction.replay(machineChunks, timers, revision)

    entries.revision = revision
    yield* forEachInSlices(timers, (timer) => this.parts.timers.restore(timer))
    yield* state.installInSlices(machineChunks)
  }

  /** Sets only the timers of a snapshot whose state can't be read. The host's `beforeTimer` must keep them from firing. */
  installTimers(chunks: Iterable<Uint8Array>): void {
    for (const timer of readWithoutCode(chunks, this.parts.serializer).timers) this.parts.timers.restore(timer)
  }
}
