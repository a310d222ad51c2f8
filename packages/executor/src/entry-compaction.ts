import { latin1FromBytes } from '@copycat/buffer/internal'
import { runToEnd, type StateMachine } from '@copycat/state-machine'
import { stopsServer } from '@copycat/state-machine/runtime'
import { ConfigurationError } from '@copycat/utils'
import { replayEntries } from './entry-replay.ts'
import { operationBytes } from './executor-snapshot.ts'
import { LiveEntries } from './live-entries.ts'
import type { MachineParts } from './machine-parts.ts'
import type { CapturedTimer } from './timers/machine-timers.ts'

/** What runs the entries of a snapshot again. */
export type Replayer = Parameters<typeof replayEntries>[1]

/**
 * Only entries and timers are replayed, so a server that starts from a snapshot would lack the effects of some hooks.
 * @throws {ConfigurationError} if the machine has such a hook, and `compaction: 'entries'`.
 */
export function checkCompaction(machine: StateMachine): void {
  if (machine.compaction !== 'entries') return

  for (const hook of ['onClockStepBack', 'onConnectionChange'] as const)
    if (machine[hook] !== undefined)
      throw new ConfigurationError('compaction', 'entries', `must be 'state' in a state machine with ${hook}`)
}

/** Implements `compaction: 'entries'`: snapshots keep the entries that still matter, and installing one replays them. */
export class EntryCompaction {
  readonly live: LiveEntries
  private readonly executor: Replayer
  private readonly parts: MachineParts
  /** A snapshot of the initial state, from which a replay starts. */
  private readonly initial: readonly Uint8Array[]
  private readonly initialRevision: number

  /** Call this before the state machine has run anything. */
  constructor(executor: Replayer, parts: MachineParts) {
    this.executor = executor
    this.parts = parts
    this.live = new LiveEntries(parts.timers)
    this.initial = Array.from(parts.state.snapshot(), (chunk) => new Uint8Array(chunk))
    this.initialRevision = parts.entries.revision
  }

  /**
   * Rebuilds the state by replaying the entries in a snapshot.
   * @param pending the timers that are pending afterwards.
   */
  replay(chunks: Iterable<Uint8Array>, pending: readonly CapturedTimer[], revision: number): void {
    const { live } = this
    const { state, scope, serializer, sessions, timers, entries } = this.parts
    const captured = live.take(chunks)

    entries.revision = this.initialRevision
    runToEnd(state.installInSlices(this.initial))
    entries.revision = revision - captured.entries.filter(({ kind }) => kind === 'upgrade').length

    scope.isReplaying = true
    timers.beginReplay()
    try {
      sessions.whileReplaying(() => replayEntries(captured, this.executor, { sessions, timers, live }, rethrowIfFatal))
    } finally {
      scope.isReplaying = false
      timers.endReplay(pending, (operation) => latin1FromBytes(operationBytes(operation, serializer)))
    }

    live.firedThrough = captured.firedThrough
  }
}

/** Other errors were reported when the entry was first applied. */
function rethrowIfFatal(error: unknown): void {
  if (stopsServer(error)) throw error
}
