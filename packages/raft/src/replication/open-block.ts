import type { Block } from '@copycat/raft-types'
import { retainBytes } from '@copycat/transport'
import { type Context, joinBytes, type LogIndex } from '@copycat/utils'
import { buggify } from '@copycat/utils/instruments'
import { DeferredEntries } from './deferred-entries.ts'
import type { LoggedClock } from './logged-clock.ts'

/** Maximum size in bytes of a block's body (a batch of log entries). A block with a single entry may be larger. */
export const maxBlockBytes: number = 256 * 1024

/** Proposes each closed block to the consensus core. */
interface Proposer {
  /** Whether the log has entries that are not committed yet. */
  readonly isCommitting: boolean
  propose(block: ClosedBlock): void
}

/** The kinds of blocks that a leader proposes to the core. The core appends no-op and configuration blocks itself. */
export type ProposedKind = 'commands' | 'session' | 'tick' | 'control'

/** A block of entries that is ready to be proposed, and has no index and term yet. */
export interface ClosedBlock {
  readonly kind: ProposedKind
  readonly count: number
  readonly time: number
  readonly body: Uint8Array
  readonly bodyCrc: number
  /** Called with the block's first index, or with undefined if this server no longer leads. */
  readonly onPlaced: (firstIndex: LogIndex | undefined) => void
}

/** Called with the index of the first added entry, or with undefined if the entries were not logged. */
export type Placed = (firstIndex: LogIndex | undefined) => void

/** The entries from `start` to before `end` of a block, and the caller that waits for their index. */
interface Waiting {
  readonly start: number
  readonly end: number
  readonly onPlaced: Placed
}

/**
 * Collects the entries of one turn of the event loop into a block, so that they share one disk write and one message per
 * follower. The block is closed when the turn has read all sockets, or earlier if it is full or an entry of another kind comes.
 */
export class OpenBlock {
  /** Housekeeping entries, which follow the next block and share its sync. */
  readonly deferred: DeferredEntries
  private readonly context: Context
  private readonly clock: LoggedClock
  private readonly driver: Proposer
  private kind: ProposedKind = 'commands'
  private pieces: Uint8Array[] = []
  private bytes = 0
  private count = 0
  private waiting: Waiting[] = []
  /** The callers that wait for the last closed block, until the core has given it an index. */
  private proposed: Waiting[] | undefined
  private scheduled = false

  /** The index of the last entry from `add` that has reached the log. A new leader initializes it to its last log index. */
  lastPlaced: LogIndex = 0

  /** @param driver proposes the closed blocks. */
  constructor(context: Context, clock: LoggedClock, driver: Proposer) {
    this.context = context
    this.clock = clock
    this.driver = driver
    this.deferred = new DeferredEntries(context, () => driver.isCommitting)
  }

  /**
   * Adds `count` entries, which stay together in one block. The caller must split entries that exceed the size of a block.
   * @param body the caller must not write to it again.
   */
  add(kind: ProposedKind, body: Uint8Array, count: number, onPlaced: Placed): void {
    const needsOwnBlock = kind !== this.kind || kind === 'tick' || kind === 'control'
    if (this.count > 0 && (needsOwnBlock || this.bytes + body.length > maxBlockBytes)) this.close()

    this.kind = kind
    this.waiting.push({ start: this.count, end: this.count + count, onPlaced })
    this.pieces.push(body)
    this.bytes += body.length
    this.count += count
    if (buggify('open-block.of-one-frame')) this.close()

    if (this.scheduled) return
    this.scheduled = true
    this.context.nextTurn(() => {
      this.deferred.flush()
      this.scheduled = false
      this.close()
    })
  }

  /**
   * Calls `done` as soon as all entries added so far have an index, which may be at once.
   * @param done gets false if they were not logged.
   */
  whenPlaced(done: (isLogged: boolean) => void): void {
    const waiting = this.count > 0 ? this.waiting : this.proposed
    if (waiting === undefined) done(true)
    else {
      const { end } = waiting.at(-1)!
      waiting.push({ start: end, end, onPlaced: (firstIndex) => done(firstIndex !== undefined) })
    }
  }

  /** Proposes the block now, instead of at the end of the event loop turn. Used for entries that could be outdated by then. */
  close(): void {
    if (this.count === 0) return
    const { kind, count, waiting } = this
    const body = this.pieces.length === 1 ? retainBytes(this.pieces[0]!) : joinBytes(this.pieces)

    this.pieces = []
    this.waiting = []
    this.bytes = 0
    this.count = 0

    this.proposed = waiting
    this.driver.propose({
      kind,
      count,
      body,
      time: this.clock.now(),
      bodyCrc: this.context.checksum(body),
      onPlaced: (firstIndex) => {
        if (this.proposed === waiting) this.proposed = undefined
        for (const { start, end, onPlaced } of waiting) {
          if (firstIndex !== undefined) this.lastPlaced = firstIndex + end - 1
          onPlaced(firstIndex === undefined ? undefined : firstIndex + start)
        }
      },
    })
  }
}

/**
 * Gives a closed block its index and term.
 * @param earliest a lower bound for its time. The core may have appended a block since, and logged time must not go back.
 */
export function placeBlock(closed: ClosedBlock, firstIndex: LogIndex, term: number, earliest: number): Block {
  return {
    kind: closed.kind,
    firstIndex,
    count: closed.count,
    term,
    time: Math.max(closed.time, earliest),
    body: closed.body,
    bodyCrc: closed.bodyCrc,
  }
}
