import { recordEnd } from '@copycat/protocol/wire'
import type { ReplicatedState } from '@copycat/replicated-state'
import type { Block } from '@copycat/raft-types'
import type { Log } from '@copycat/storage'
import { type Context, type LogIndex, type Timer, toError } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'
import type { DiskReads } from './disk-reads.ts'

/** The most bytes that are read from the log at a time. */
const maxReadBytes = 1 << 20

/**
 * A command of this many bytes, such as a `setAll` of thousands of keys, may block the event loop for longer than one time slice,
 * because a command cannot be interrupted.
 */
const largeCommandBytes = 32 * 1024

/** After a turn of at least `longTurnMillis`, the applier pauses for `pausePart` of that time, up to `maxPauseMillis`. */
const longTurnMillis = 100
const pausePart = 1 / 5
const maxPauseMillis = 200

type ApplierContext = Pick<Context, 'monotonic' | 'nextTurn' | 'timer'>

/** What an {@link Applier} reports. `RaftNode` implements it. */
export interface ApplierEvents {
  /** Called one turn before a large command is applied, so that messages can be sent before the event loop blocks. */
  onLargeCommand(): void
  /** Called when the entries up to `index` have been applied. */
  onApplied(index: LogIndex): void
  /** Called when applying fails. The server must stop, because its state would be wrong. */
  fail(error: Error): void
}

/**
 * Applies committed blocks from the log to the replicated state, in order, each entry once. It yields to the event loop when a
 * turn has run long enough.
 */
export class Applier {
  private readonly log: Log
  private readonly state: ReplicatedState
  private readonly context: ApplierContext
  private readonly events: ApplierEvents
  private readonly diskReads: DiskReads
  private target: LogIndex = 0
  /** True while the applier runs, or has scheduled a turn or a disk read that will continue its work. */
  private busy = false
  private stopped = false
  private pause: Timer | undefined
  /** The block with which the next event loop turn continues: it is only partly applied, or contains a large command. */
  private open: Block | undefined

  constructor(log: Log, state: ReplicatedState, context: ApplierContext, diskReads: DiskReads, events: ApplierEvents) {
    this.log = log
    this.state = state
    this.context = context
    this.events = events
    this.diskReads = diskReads
  }

  /** Applies entries up to `through`. Those that must be read from disk, or that do not fit into this turn, follow later. */
  apply(through: LogIndex): void {
    this.target = Math.max(this.target, through)
    this.proceed()
  }

  /** As {@link apply}, but starts in the next turn of the event loop. */
  applyLater(through: LogIndex): void {
    this.target = Math.max(this.target, through)
    if (this.busy) return

    this.busy = true
    this.context.nextTurn(() => this.resume())
  }

  /** Resumes applying committed entries that had to wait: they were not in the log yet, or a snapshot was being installed. */
  proceed(): void {
    if (!this.busy && !this.stopped && !this.state.isInstalling) this.run()
  }

  /** Called before a snapshot replaces the state. The rest of a partly applied block must not be applied to the new one. */
  stateDropped(): void {
    this.open = undefined
  }

  /** After this nothing is applied any more. */
  stop(): void {
    this.stopped = true
    this.pause?.cancel()
  }

  private run(): void {
    const { state } = this
    state.turn.begin()
    const before = state.lastApplied
    this.busy = true

    // `busy` must stay true if and only if this run schedules a continuation. Otherwise two runs could overlap.
    let goesOnLater = false
    try {
      while (state.lastApplied < this.reachable) {
        const blocks = this.open === undefined ? this.recentBlocks() : [this.open]
        if (blocks === undefined) {
          goesOnLater = true
          this.readThenRun()
          break
        }

        this.applyBlocks(blocks)
        if (this.isTurnOver()) {
          cover('applier.turn-is-over')
          goesOnLater = true
          this.resumeLater()
          break
        }
      }
      this.busy = goesOnLater
    } catch (error) {
      this.fail(error)
      return
    }

    if (state.lastApplied > before) this.events.onApplied(state.lastApplied)
  }

  /** The last entry that is committed and in the log. */
  private get reachable(): LogIndex {
    return Math.min(this.target, this.log.lastIndex)
  }

  /** Returns the next blocks to apply, if the log still has them in memory. */
  private recentBlocks(): readonly Block[] | undefined {
    if (buggify('applier.from-disk')) return undefined
    return this.log.recent(this.state.lastApplied + 1, maxReadBytes, this.reachable)
  }

  private isTurnOver(): boolean {
    return this.open !== undefined || this.state.turn.isOver || buggify('applier.short-turn')
  }

  /**
   * Renewing a session takes several turns of the event loop, and reconnecting takes many more. If each of them had a slow
   * command, clients would lose their locks although no single command takes that long. So a pause follows each long turn.
   */
  private resumeLater(): void {
    if (this.stopped) return

    const { context } = this
    const { usedMillis } = this.state.turn
    if (usedMillis < longTurnMillis) return context.nextTurn(() => this.resume())

    const pauseMillis = Math.min(usedMillis * pausePart, maxPauseMillis)
    this.pause = context.timer(context.monotonic() + pauseMillis, () => this.resume())
  }

  private resume(): void {
    this.busy = false
    this.proceed()
  }

  private readThenRun(): void {
    cover('applier.reads-from-disk')
    const { state } = this
    const { lastApplied } = state
    const read = this.log.read(lastApplied + 1, buggify('applier.one-block') ? 1 : maxReadBytes, this.reachable)

    this.diskReads.watch(read).then(
      (blocks) => {
        if (this.stopped) return
        if (state.isInstalling || state.lastApplied !== lastApplied) {
          cover('applier.read-overtaken-by-snapshot')
          this.resume()
          return
        }

        const before = state.lastApplied
        state.turn.begin()
        try {
          this.applyBlocks(blocks)
        } catch (error) {
          this.fail(error)
          return
        }

        if (state.lastApplied > before) this.events.onApplied(state.lastApplied)
        // If this turn has used up its time, continue in a later one.
        if (this.isTurnOver()) this.resumeLater()
        else this.resume()
      },
      (error: unknown) => {
        // The entries may be gone because a snapshot has taken their place.
        if (state.lastApplied === lastApplied) this.fail(error)
        else this.resume()
      },
    )
  }

  private fail(error: unknown): void {
    if (this.stopped) return

    this.stopped = true
    this.events.fail(toError(error))
  }

  /** Applies blocks until the turn is over. A later turn reads the remaining ones from the log again. */
  private applyBlocks(blocks: readonly Block[]): void {
    for (const block of blocks) {
      if (block !== this.open && hasLargeCommand(block)) {
        this.open = block
        return this.events.onLargeCommand()
      }

      const isWhole = this.state.apply(block) === block.firstIndex + block.count - 1
      this.open = isWhole ? undefined : block
      if (!isWhole || this.state.turn.isOver) return
    }
  }
}

function hasLargeCommand({ kind, body }: Block): boolean {
  if (kind !== 'commands') return false
  if (buggify('applier.large-command')) return true
  if (body.length < largeCommandBytes) return false

  const view = new DataView(body.buffer, body.byteOffset, body.length)
  for (let offset = 0; offset < body.length; offset = recordEnd(view, offset)) {
    if (recordEnd(view, offset) - offset >= largeCommandBytes) return true
  }
  return false
}
