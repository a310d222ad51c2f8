import type { AppendEntriesResponse, PersistEffect, RaftMessage } from '@copycat/consensus'
import type { Block, Incarnation, LogPosition, Server } from '@copycat/raft-types'
import type { LogIndex } from '@copycat/utils'
import type { CheckPorts } from './check-ports.ts'
import { entryHashes } from './entry-chain.ts'
import type { ConfigurationChecks } from './configurations.ts'
import { hasMajority } from './majority.ts'
import type { ServerView } from './server-view.ts'

/** Checks the invariants about the contents of logs, commits, and acknowledgements. */
export class ReplicationChecks {
  private readonly ports: CheckPorts
  private readonly configurations: Pick<ConfigurationChecks, 'active'>

  constructor(ports: CheckPorts, configurations: Pick<ConfigurationChecks, 'active'>) {
    this.ports = ports
    this.configurations = configurations
  }

  persisting(view: ServerView, effect: PersistEffect, blocks: readonly Block[]): void {
    const { id } = view.server
    if (effect.resetTo !== undefined) this.handleLogReset(view, effect.resetTo)
    if (effect.truncateFrom !== undefined) this.handleTruncation(view, effect.truncateFrom, blocks)

    for (const block of blocks) {
      if (block.firstIndex !== view.mirror.lastIndex + 1) {
        this.ports.fail(
          'leader-append-only',
          `member ${id} writes entry ${block.firstIndex}, but its log ends at ${view.mirror.lastIndex}`,
        )
        return
      }

      this.mirrorBlock(view, block)
    }
  }

  /** Appends a block to the checks' copy of a log, and compares it with the other logs. */
  private mirrorBlock(view: ServerView, block: Block): void {
    const { id } = view.server
    const { firstIndex, term } = block
    const hashes = entryHashes(block)

    for (let entry = 0; entry < hashes.length; entry++) {
      const index = firstIndex + entry
      const hash = hashes[entry]!
      const link = view.mirror.append(term, hash)
      const other = this.ports.committed.meet(index, term, hash, link)

      if (other !== undefined)
        this.ports.fail(
          'log-matching',
          `entry ${index} of term ${term}, or one before it, differs between member ${id} and another member`,
        )
    }
  }

  received(view: ServerView, from: Incarnation, message: RaftMessage): void {
    const { core } = view
    if (message.type === 'AppendEntriesResponse') {
      if (core?.role === 'leader' && message.term === core.currentTerm) this.recordAnswer(view, from, message)
      view.mustCheckMatch = true
    } else if (message.type === 'AppendEntriesRequest') {
      const last = message.blocks.at(-1)
      const proven = last === undefined ? message.prevLogIndex : last.firstIndex + last.count - 1
      view.provenCommit = Math.max(view.provenCommit, Math.min(message.commitIndex, proven))
    } else if (message.type === 'InstallSnapshotRequest') {
      const { lastIndex, lastTerm, size } = message
      view.offered.set(lastIndex, { term: lastTerm, size })

      // If the follower's log has the snapshot's last entry, the request itself proves that the log is committed up to there.
      if (view.mirror.term(lastIndex) === lastTerm) view.provenCommit = Math.max(view.provenCommit, lastIndex)
    } else if (message.type === 'InstallSnapshotResponse') {
      if (core?.role === 'leader' && message.term === core.currentTerm) {
        view.heard.set(from, view.server.process.clock.monotonic())
        const { size } = view.sent.get(message.lastIndex) ?? { size: Infinity }
        if (message.offset === size) view.proven.set(from, Math.max(message.lastIndex, view.proven.get(from) ?? 0))
      }
      view.mustCheckMatch = true
    }
  }

  /**
   * Checks `follower-commit` and `safe-truncation`: a server installs only a snapshot that a leader has sent, and never loses
   * committed entries by it.
   */
  installed(view: ServerView, { index, term }: LogPosition): void {
    const { id } = view.server
    if (view.offered.get(index)?.term !== term)
      this.ports.fail(
        'follower-commit',
        `member ${id} installs a snapshot at entry ${index} of term ${term} that no leader has sent`,
      )
    view.provenCommit = Math.max(view.provenCommit, index)
  }

  private recordAnswer(view: ServerView, from: Incarnation, { success, matchIndex }: AppendEntriesResponse): void {
    view.heard.set(from, view.server.process.clock.monotonic())
    if (success) view.proven.set(from, Math.max(matchIndex, view.proven.get(from) ?? 0))
  }

  /** Checks `durable-acknowledgement`: a follower answers with success only when the entries and the term are on its disk. */
  sent(view: ServerView, message: RaftMessage): void {
    if (message.type === 'InstallSnapshotRequest')
      view.sent.set(message.lastIndex, { term: message.lastTerm, size: message.size })

    const matchIndex = matchOf(view, message)
    if (matchIndex === undefined || view.hasLost) return

    const { id } = view.server
    const held = view.readVote()
    if (held.term < message.term)
      this.ports.fail(
        'durable-acknowledgement',
        `member ${id} answers in term ${message.term}, but its disk holds term ${held.term}`,
      )
    if (!view.durable.holds(matchIndex, view.mirror.term(matchIndex))) {
      this.ports.fail(
        'durable-acknowledgement',
        `member ${id} acknowledges entry ${matchIndex}, but only those up to ${view.durable.index} are durable`,
      )
    }
  }

  stepped(view: ServerView): void {
    const { core } = view
    if (core === undefined) return

    const { commitIndex, role } = core
    if (commitIndex !== view.commitIndex) this.checkCommitIndex(view, commitIndex)
    if (view.log !== undefined && view.log.start.index !== view.logStart) this.checkCompaction(view, view.log.start)
    if (view.mustCheckMatch) {
      view.mustCheckMatch = false
      if (role === 'leader') this.checkMatches(view)
    }

    view.isUpToDate = core.lastApplied === commitIndex
    if (core.lastApplied > commitIndex || commitIndex > core.lastIndex) {
      this.ports.fail(
        'index-order',
        `member ${view.server.id}: applied ${core.lastApplied}, committed ${commitIndex}, last ${core.lastIndex}`,
      )
    }
  }

  /**
   * Whether a majority of the disks holds this entry of the committed history. A disk that may have lost something counts as
   * holding it.
   */
  isDurable(index: LogIndex): boolean {
    const term = this.ports.committed.log.term(index)
    const holds = ({ id }: Server): boolean => {
      const view = this.ports.view(id)
      return view.hasLost || view.durable.holds(index, term)
    }

    return this.configurations.active().some((configuration) => hasMajority(configuration, holds))
  }

  /** A server compacts entries only if a snapshot on its own disk covers them. */
  private checkCompaction(view: ServerView, start: LogPosition): void {
    const { id } = view.server
    if (start.index < view.logStart)
      this.ports.fail(
        'safe-compaction',
        `the log of member ${id} started after entry ${view.logStart}, and now after ${start.index}`,
      )
    if (start.index > view.snapshotIndex && !view.hasLost) {
      this.ports.fail(
        'safe-compaction',
        `member ${id} removes its entries up to ${start.index}, but its newest durable snapshot ends at ${view.snapshotIndex}`,
      )
    }

    view.logStart = start.index
    view.durable.startAfter(start)
  }

  /** Called when a snapshot replaces a server's whole log. The checks' copy of that log becomes the committed history. */
  private handleLogReset(view: ServerView, position: LogPosition): void {
    const { mirror } = view
    const { log, origin } = this.ports.committed

    if (position.index <= view.commitIndex)
      this.ports.fail(
        'safe-truncation',
        `member ${view.server.id} drops its log for a snapshot at ${position.index}, but has committed ${view.commitIndex}`,
      )

    mirror.truncate(1)
    for (let index = origin.first; index <= position.index; index++) mirror.append(log.term(index) ?? 0, log.hash(index) ?? 0)
    view.durable.truncate(1)
  }

  private handleTruncation(view: ServerView, from: LogIndex, blocks: readonly Block[]): void {
    const { id } = view.server
    const { mirror } = view
    if (view.role === 'leader' && view.core?.role === 'leader' && view.term === view.core.currentTerm)
      this.ports.fail('leader-append-only', `member ${id} removes entries from ${from} on while it leads`)
    if (from <= view.commitIndex)
      this.ports.fail(
        'safe-truncation',
        `member ${id} removes entries from ${from} on, but those up to ${view.commitIndex} are committed`,
      )

    const first = blocks[0]
    if (first !== undefined && mirror.term(from) === first.term) {
      this.ports.fail('safe-truncation', `member ${id} replaces entry ${from} of term ${first.term} by the same entry`)
    }

    mirror.truncate(from)
    view.durable.truncate(from)
  }

  private checkCommitIndex(view: ServerView, commitIndex: LogIndex): void {
    const { committed } = this.ports
    const { id } = view.server
    const { core, mirror } = view
    if (commitIndex < view.commitIndex)
      this.ports.fail('stable-commits', `the commit index of member ${id} fell from ${view.commitIndex} to ${commitIndex}`)

    for (let index = committed.log.lastIndex + 1; index <= commitIndex; index++) {
      const term = mirror.term(index)
      if (term === undefined) {
        this.ports.fail('index-order', `member ${id} treats entry ${index} as committed, but its log ends at ${mirror.lastIndex}`)
        return
      }

      committed.append(term, mirror.hash(index)!, core!.currentTerm)
    }

    if (mirror.link(commitIndex) !== committed.log.link(commitIndex)) {
      this.ports.fail(
        'stable-commits',
        `the committed entries of member ${id} up to ${commitIndex} differ from those of other members`,
      )
    }

    if (core!.role === 'leader') this.checkLeaderCommit(view, commitIndex)
    else if (commitIndex > view.provenCommit && view.role !== 'leader') {
      this.ports.fail(
        'follower-commit',
        `member ${id} commits up to ${commitIndex}, but its requests have proven only ${view.provenCommit}`,
      )
    }

    view.commitIndex = commitIndex
    view.provenCommit = Math.max(view.provenCommit, commitIndex)
  }

  /** Checks `commit-by-majority`: a leader commits only an entry of its own term that a majority of the disks holds. */
  private checkLeaderCommit(view: ServerView, commitIndex: LogIndex): void {
    const { id } = view.server
    const { core, mirror } = view
    if (mirror.term(commitIndex) !== core!.currentTerm) {
      this.ports.fail(
        'commit-by-majority',
        `leader ${id} of term ${core!.currentTerm} commits entry ${commitIndex} of term ${mirror.term(commitIndex)}`,
      )
    }

    if (!this.isDurable(commitIndex))
      this.ports.fail('commit-by-majority', `member ${id} commits entry ${commitIndex}, which no majority of the disks holds`)
  }

  /**
   * Checks `accurate-match-index`: a leader's match index for a follower includes an entry only if this incarnation of the
   * follower acknowledged it in this term, holds it durably, and has the same entry.
   */
  private checkMatches(view: ServerView): void {
    for (const { incarnation, id } of view.core!.configuration.servers) {
      const match = id === view.server.id ? 0 : view.core!.matchIndex(incarnation)
      const peer = this.ports.view(id)
      if (match === 0) continue

      const proven = view.proven.get(incarnation) ?? 0
      if (match > proven) {
        this.ports.fail(
          'accurate-match-index',
          `member ${view.server.id} counts entry ${match} at member ${id}, `
            + `whose answers in term ${view.core!.currentTerm} have proven only those up to ${proven}`,
        )
        return
      }
      if (peer.hasLost || !peer.hasDiskOf(incarnation)) continue

      // A late answer may reach a leader that has been replaced. The follower may have removed the acknowledged entry since then.
      // The entries that the follower still has must be durable.
      if (peer.term > view.core!.currentTerm && peer.mirror.term(match) !== view.mirror.term(match)) continue

      if (!peer.durable.holds(match, view.mirror.term(match))) {
        this.ports.fail(
          'accurate-match-index',
          `member ${view.server.id} counts entry ${match} at member ${id}, whose disk has only those up to ${peer.durable.index}`,
        )
      }
    }
  }
}

/** The last log index that a follower's response acknowledges as durable; undefined for refusals and all other messages. */
function matchOf(view: ServerView, message: RaftMessage): LogIndex | undefined {
  // A refusal promises nothing, so it may carry a term that is not on disk yet.
  if (message.type === 'AppendEntriesResponse') return message.success ? message.matchIndex : undefined
  if (message.type !== 'InstallSnapshotResponse') return undefined
  return message.offset === view.offered.get(message.lastIndex)?.size ? message.lastIndex : undefined
}
