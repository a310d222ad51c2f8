import type { OwnHash } from '@copycat/replicated-state/internal'
import type { LogIndex } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { notCaughtUp } from '../wire/state-hash.ts'

/** What an {@link InitialHashCheck} needs of its server. */
export interface InitialHashCheckPorts {
  /** Asks the leader to log an entry at which all members compare their hashes. The request may be lost. */
  ask(kind: 'initialHashCheck' | 'comparison'): void
  /** Called when this member's state hash has matched that of the others for the first time since its start. */
  cleared(): void
}

/**
 * Checks the state of a restarted member, like etcd's initial corruption check. The member may run a state machine that was
 * changed without a new revision. It must detect that before the next member is restarted, or the changed code becomes the
 * majority. So it requests a hash comparison once it has caught up, and is ready only if the hashes match. For the next 1024
 * commands, it keeps only snapshots that a comparison has confirmed, so that a rollback to the old code finds correct files.
 */
export class InitialHashCheck {
  /** The index at which this member had caught up after its restart; 0 once the initial hash check is over. */
  returnedAt: LogIndex
  /** Whether the first comparison has matched, or none is needed. */
  isCleared: boolean
  private readonly ports: InitialHashCheckPorts
  private confirmedAt: LogIndex = 0
  /** The highest index for which a hash comparison is in progress, or 0. */
  private comparingAt: LogIndex = 0

  /** @param hasReturned false for the first start of an initial member, which needs no check. */
  constructor(hasReturned: boolean, ports: InitialHashCheckPorts) {
    this.returnedAt = hasReturned ? notCaughtUp : 0
    this.isCleared = !hasReturned
    this.ports = ports
  }

  /**
   * Called when all committed entries are applied. @param isAlone whether this is the only voter, with nobody to compare with.
   */
  caughtUp(index: LogIndex, isAlone: boolean): void {
    if (this.returnedAt !== notCaughtUp) return
    this.returnedAt = isAlone ? 0 : index
    this.isCleared = isAlone
    this.askAgain()
  }

  /** Called every second and for each new leader or connection, because requests and hashes may have been lost. */
  askAgain(): void {
    this.comparingAt = 0
    if (!this.isCleared && this.returnedAt !== notCaughtUp) this.ports.ask('initialHashCheck')
  }

  /** Called when this member has sent the others its state hash at `index`. */
  hashed(index: LogIndex): void {
    this.comparingAt = Math.max(this.comparingAt, index)
  }

  /** Called when a comparison shows that the other members have the same state hash at `index`. */
  confirmed({ index, initialHashCheckIndex, isInitialHashCheckDone }: OwnHash): void {
    this.confirmedAt = Math.max(this.confirmedAt, index)
    if (initialHashCheckIndex <= this.returnedAt) return
    if (isInitialHashCheckDone) this.returnedAt = 0
    if (this.isCleared) return
    this.isCleared = true
    this.ports.cleared()
  }

  /** Whether a snapshot at `index` may be published. If its state is not confirmed yet, requests a hash comparison. */
  confirms(index: LogIndex): boolean {
    if (this.returnedAt === 0 || index <= this.confirmedAt) return true
    if (this.isCleared && index > this.comparingAt) {
      cover('initial-hash-check.snapshot-waits')
      this.comparingAt = index
      this.ports.ask('comparison')
    }
    return false
  }
}
