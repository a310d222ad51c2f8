import { assert, type LogIndex, type MemberId, type Term } from '@copycat/utils'
import type { Configuration, Server as ServerEntry } from '@copycat/raft-types'
import { finishedServers } from '../../src/configuration/change.ts'
import type { RaftMessage } from '../../src/messages.ts'
import type { Cluster, Server } from '../cluster.ts'
import { snapshotSize } from '../disk.ts'

/** Watches a cluster from above and knows what no server knows; throws when a promise of Raft is broken. */
export class Oracle {
  readonly #cluster: Cluster
  /** The committed history: fixed the first time that any server commits it. */
  readonly history: string[] = []
  /** In which term each entry of the history was committed. */
  readonly #committedIn: Term[] = []
  readonly #leaderOf: Map<Term, MemberId> = new Map()
  readonly #voteOf: Map<string, MemberId> = new Map()
  readonly #wasLeader: Set<string> = new Set()
  /** What each server committed last, by id; forgotten at a restart. */
  readonly #commitOf: Map<MemberId, LogIndex> = new Map()
  /** Per server and request: how much was committed anywhere when the read came. */
  readonly #reads: Map<string, LogIndex> = new Map()
  readsServed = 0
  /** A member whose disk is an old copy. What it has stored and lost counts as stored, as long as it does not deny that. */
  restored: MemberId | undefined
  /** Steps after which some leader had a lease. */
  leases = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    cluster.onPost = (server, message) => this.#checkMessage(server, message)
    cluster.afterStep = (server) => this.#checkServer(server)
  }

  read(server: Server, request: number): void {
    this.#reads.set(`${server.id}.${request}`, this.history.length)
  }

  restarted(server: Server): void {
    this.#commitOf.delete(server.id)
    for (const key of [...this.#reads.keys()]) if (key.startsWith(`${server.id}.`)) this.#reads.delete(key)
  }

  #checkMessage(server: Server, message: RaftMessage): void {
    const { hardState, log } = server.disk
    if (message.type === 'RequestVoteRequest' || (message.type === 'RequestVoteResponse' && message.granted)) {
      assert(hardState.currentTerm >= message.term, 'a vote leaves when its term is durable')
      if (hardState.currentTerm === message.term) assert(hardState.votedFor !== undefined, 'a vote leaves when it is durable')
    }

    if (message.type === 'RequestVoteRequest') this.#vote(server, message.term, server.id)
    if (message.type === 'AppendEntriesResponse' && message.success) {
      assert(log.length >= message.matchIndex, 'a match is durable when it is told')
      assert(hardState.currentTerm >= message.term, 'the term is durable when a match is told')
    }
    if (message.type === 'InstallSnapshotResponse' && message.offset === snapshotSize(message.lastIndex)) {
      assert(log.length >= message.lastIndex, 'a snapshot is durable when it is told that it is installed')
    }
  }

  /** A vote was told: to a candidate by the response, to all by a request. */
  voted(server: Server, term: Term, candidate: MemberId): void {
    this.#vote(server, term, candidate)
  }

  #vote(server: Server, term: Term, candidate: MemberId): void {
    const key = `${server.id}.${term}`
    const earlier = this.#voteOf.get(key)

    // A server with an old disk may have campaigned in a term of which nobody else heard.
    assert(earlier === undefined || earlier === candidate || server.id === this.restored, 'one vote per term')

    this.#voteOf.set(key, candidate)
  }

  #checkServer(server: Server): void {
    const { core } = server
    if (core.role === 'leader') this.#checkLeader(server)
    assert(core.lostWrite === undefined || server.id === this.restored, 'a server that has its disk has forgotten nothing')

    this.#checkLeases()
    const before = this.#commitOf.get(server.id) ?? 0
    assert(core.commitIndex >= before, 'the commit index never falls')

    if (core.commitIndex > before) {
      this.#checkCommit(server, before)
      this.#commitOf.set(server.id, core.commitIndex)
    }

    this.#checkConfiguration(server)
    assert(core.lastApplied === server.applied.length, 'entries are applied one by one')

    for (const [key, floor] of this.#reads) {
      const [id, request] = key.split('.').map(Number)
      if (id !== server.id || request! > server.readReady) continue
      assert(core.lastApplied >= floor, 'a read sees all that was committed when it came')

      this.readsServed++
      this.#reads.delete(key)
    }
  }

  /**
   * While a leader has a lease nobody leads a later term, and nothing is committed that it does not know. All clocks of this
   * world are one.
   */
  #checkLeases(): void {
    for (const { core, isUp } of this.#cluster.servers.values()) {
      if (!isUp || core.role !== 'leader' || core.leaseUntil <= this.#cluster.now) continue

      this.leases++
      for (const other of this.#cluster.leaders)
        assert(other.core.currentTerm <= core.currentTerm, 'nobody else is elected while a lease runs')
      assert(core.commitIndex >= this.history.length, 'a leader with a lease knows all that is committed')
    }
  }

  /** The newest configuration in the log is the current one, committed or not; none that was removed from it is. */
  #checkConfiguration({ core, log }: Server): void {
    const newest = log.findLast(({ configuration }) => configuration !== undefined)?.configuration
    assert(newest === undefined || textOf(core.configuration) === textOf(newest), 'the newest configuration is the current one')

    const committed = log.slice(0, core.commitIndex).findLast(({ configuration }) => configuration !== undefined)?.configuration
    assert(core.leaseReadsEnabled === (committed?.settings.leases ?? false), 'what is committed says whether leases are on')
  }

  #checkLeader(server: Server): void {
    const { currentTerm } = server.core
    const earlier = this.#leaderOf.get(currentTerm)

    assert(earlier === undefined || earlier === server.id, 'election safety: one leader per term')

    this.#leaderOf.set(currentTerm, server.id)
    const key = `${server.id}.${currentTerm}`
    if (this.#wasLeader.has(key)) return

    this.#wasLeader.add(key)
    this.history.forEach((value, position) => {
      // The last vote may reach a candidate when another server leads a later term.
      const isKnown = server.log[position]?.value === value || this.#committedIn[position]! > currentTerm
      assert(isKnown, 'leader completeness: a leader has all that was committed before its term')
    })
  }

  #checkCommit(server: Server, before: LogIndex): void {
    for (let index = before + 1; index <= server.core.commitIndex; index++) {
      const { value } = server.log[index - 1]!
      const known = this.history[index - 1]
      assert(known === undefined || known === value, 'what is committed never changes')

      if (known !== undefined) continue
      assert(index === this.history.length + 1, 'the history has no gaps')

      const { configuration } = server.commits.find(({ through }) => through >= index)!
      const isDurable = ({ id }: ServerEntry): boolean =>
        id === this.restored || this.#cluster.server(id).disk.holds(index, value)
      for (const group of configuration.isJoint === true
        ? [configuration.servers, finishedServers(configuration)]
        : [configuration.servers]) {
        const voters = group.filter(({ role }) => role === 'voter')
        assert(voters.filter(isDurable).length > voters.length / 2, 'what is committed is durable on a majority')
      }

      this.history.push(value)
      this.#committedIn.push(server.core.currentTerm)
    }
  }

  /** Log matching: where two logs have the same term at an index, they are the same up to there. */
  checkLogs(): void {
    const servers = [...this.#cluster.servers.values()]
    for (const one of servers) {
      for (const other of servers) {
        if (one.id >= other.id) continue

        let index = Math.min(one.log.length, other.log.length)
        while (index > 0 && one.log[index - 1]!.term !== other.log[index - 1]!.term) index--
        for (; index > 0; index--) assert(one.log[index - 1]!.value === other.log[index - 1]!.value, 'log matching')
      }
    }
  }
}

/** All but the incarnations, as a server may know one that the configuration lacks. */
function textOf({ servers, isJoint = false, settings }: Configuration): string {
  return JSON.stringify([isJoint, settings, servers.map(({ id, role, targetRole }) => [id, role, targetRole])])
}
