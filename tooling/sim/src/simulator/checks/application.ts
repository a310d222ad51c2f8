import type { Block, LogPosition } from '@copycat/raft-types'
import type { LogIndex } from '@copycat/utils'
import type { Invariant } from '../invariants.ts'
import type { CheckPorts } from './check-ports.ts'
import { entryHashes } from './entry-chain.ts'
import type { ServerView } from './server-view.ts'

/** Checks `state-machine-safety`: every server applies the same entries, in order, once each, and reaches the same state. */
export class ApplicationChecks {
  private readonly ports: CheckPorts
  /** For each log index, the state hash after applying that entry, and the member that reported it first. */
  private readonly hashes = new Map<LogIndex, { readonly hash: number; readonly member: number }>()

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  /**
   * Called when a server has applied the entries of `block` up to `through`. The first entries of the block may have been applied
   * earlier: by this server in a previous turn, or as part of the snapshot that it installed.
   */
  applied(view: ServerView, block: Block, through: LogIndex): void {
    const { id } = view.server
    const { committed } = this.ports
    const next = view.applied + 1
    const goesOn = block.firstIndex < next && next <= through && (view.openBlock === block || view.applied === view.restoredAt)
    if (block.firstIndex !== next && !goesOn)
      this.ports.fail('state-machine-safety', `member ${id} applies entry ${block.firstIndex} after ${view.applied}`)

    const hashes = entryHashes(block)
    for (let index = next; index <= through; index++) {
      if (committed.log.term(index) !== block.term || committed.log.hash(index) !== hashes[index - block.firstIndex]) {
        this.ports.fail('state-machine-safety', `member ${id} applies entry ${index}, which differs from the committed one`)
        return
      }
    }

    view.applied = through
    view.openBlock = through < block.firstIndex + block.count - 1 ? block : undefined
    committed.applied(block, through)
    this.compare(view, 'state-machine-safety')
  }

  /**
   * Checks `snapshot-matches-log` when a server has installed a snapshot: its state must equal the result of applying the log up
   * to there.
   */
  restored(view: ServerView, { index, term }: LogPosition): void {
    const { committed } = this.ports
    if (committed.log.term(index) !== term)
      this.ports.fail(
        'safe-compaction',
        `member ${view.server.id} takes a snapshot at entry ${index} of term ${term}, which is not committed`,
      )

    if (index < view.applied)
      this.ports.fail(
        'safe-compaction',
        `member ${view.server.id} goes back from entry ${view.applied} to a snapshot at ${index}`,
      )
    view.applied = view.restoredAt = index
    view.openBlock = undefined
    if (index > 0) this.compare(view, 'snapshot-matches-log')
  }

  private compare(view: ServerView, invariant: Invariant): void {
    const { id } = view.server
    const { applied } = view
    const hash = view.machine?.hash
    if (hash === undefined) return

    const first = this.hashes.get(applied)
    if (first === undefined) this.hashes.set(applied, { hash, member: id })
    else if (first.hash !== hash)
      this.ports.fail(invariant, `members ${first.member} and ${id} have different states after entry ${applied}`)
  }

  /** The state hash after this index; undefined when no server has reported one. */
  hashAt(index: LogIndex): number | undefined {
    return this.hashes.get(index)?.hash
  }
}
