import { finishedServers, isChanging, type RaftCore } from '@copycat/consensus'
import { NotLeaderError } from '@copycat/protocol'
import { isSameAddress } from '@copycat/protocol/internal'
import { encodeFailure, encodeOk } from '@copycat/protocol/wire'
import type { ReplicatedState } from '@copycat/replicated-state'
import type { Respond } from '@copycat/transport'
import { type Context, CopycatError, type Logger, type MemberId, type Timer } from '@copycat/utils'
import type { Incarnation, Server } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { Peers } from '../peers/peers.ts'
import type { DiskWatch } from '../quotas/disk-watch.ts'
import type { Driver } from '../replication/driver.ts'
import { RemovedError } from '../base/errors.ts'
import {
  type Requester,
  decodeMembershipRequest,
  encodeMembershipAnswer,
  type JoinRequest,
  type MembershipAnswer,
  type MembershipRequest,
} from '../wire/membership.ts'
import {
  areSame,
  isCandidate,
  votersOf,
  withoutMember,
  withoutSecondVoter,
  withPromotionDeferred,
  withPromotions,
  withRole,
} from './membership-goals.ts'
import type { Upgrades } from '../upgrades/upgrades.ts'

/** Milliseconds after which the leader answers a pending membership request with the reason for the wait. The caller retries. */
const responseTimeout = 500

/** Milliseconds between two checks of the waiting requests. */
const checkInterval = 25

/**
 * The leader postpones the promotion of a learner that has been unreachable for this many milliseconds. Only one membership
 * change runs at a time, so the promotion would block all others. The promotion starts again when the learner reconnects.
 */
const maxCandidateSilence = 10_000

interface Waiting {
  readonly request: MembershipRequest
  readonly respond: Respond
  /** The monotonic time at which the request is answered even if the change is not done. */
  readonly until: number
}

/** What {@link MembershipChanges} reads. */
export interface MembershipView {
  readonly core: RaftCore
  readonly state: ReplicatedState
  readonly peers: Peers
  readonly upgrades: Upgrades
  readonly disk: DiskWatch
}

/** What {@link MembershipChanges} needs of its server's options. */
export interface MembershipOptions {
  readonly context: Pick<Context, 'monotonic' | 'timer'>
  readonly logger: Pick<Logger, 'info' | 'warn'>
  readonly electionTimeout: number
  readonly rejoin: 'automatic' | 'manual'
}

/**
 * Changes the members of the cluster on the leader. A request names the desired result and not a step, so it is safe to repeat.
 * This class works out the servers that the cluster should have, and the core takes the steps to get there (dissertation §4.3).
 */
export class MembershipChanges {
  private readonly driver: Driver
  private readonly view: MembershipView
  private readonly options: MembershipOptions
  private readonly waiting = new Set<Waiting>()
  private isLeading = false
  private timer: Timer | undefined

  constructor(driver: Driver, view: MembershipView, options: MembershipOptions) {
    this.driver = driver
    this.view = view
    this.options = options
  }

  /** Called when this leader starts to serve. */
  start(): void {
    this.isLeading = true
  }

  /** Called when leadership is lost. The next leader finishes the change in progress; callers retry the other requests there. */
  stop(): void {
    this.isLeading = false
    this.timer?.cancel()

    const waiting = [...this.waiting]
    this.waiting.clear()
    for (const { respond } of waiting) respond(encodeFailure(new NotLeaderError(undefined, { outcome: 'unknown' })))
  }

  /**
   * Responds when the change is done, or after {@link responseTimeout} with the reason why it is pending.
   * @throws {ProtocolError}
   */
  receive(bytes: Uint8Array, respond: Respond): void {
    const request = decodeMembershipRequest(bytes)
    this.waiting.add({ request, respond, until: this.options.context.monotonic() + responseTimeout })
    this.check()
  }

  /** Advances each waiting request, and answers those that are done, refused or out of time. Repeats while any are left. */
  private check(): void {
    const { context } = this.options
    this.timer?.cancel()

    const now = context.monotonic()
    for (const each of [...this.waiting]) {
      const answer = this.tryAdvance(each.request)
      if (!CopycatError.is(answer) && !answer.isDone && now < each.until) continue

      // Advancing the request may have made this leader step down. Then `stop` has answered it already.
      if (!this.waiting.delete(each)) continue
      if (CopycatError.is(answer)) this.refuse(answer, each.respond)
      else each.respond(encodeOk(encodeMembershipAnswer(answer)))
    }

    if (this.waiting.size > 0) this.timer = context.timer(now + checkInterval, () => this.check())
  }

  /**
   * Called every second. Defers the promotion of an unreachable server, starts the deferred promotions that are possible now, and
   * logs the new addresses of members that have moved.
   */
  maintainMembers(): void {
    if (!this.isLeading) return

    const { configuration } = this.view.core
    const { peers } = this.view
    if (isChanging(configuration)) {
      const silent = configuration.servers.find(
        (server) =>
          isCandidate(server) && !peers.isReached(server.incarnation) && peers.silenceOf(server.id) > maxCandidateSilence,
      )
      if (silent === undefined) return

      cover('membership-changes.promotion-deferred')
      this.options.logger.warn(
        `member ${silent.id} has not been promoted yet: it has been unreachable for ${maxCandidateSilence} ms`,
      )
      this.change(withPromotionDeferred(configuration))
      return
    }

    const promoted = this.withPromotions(configuration.servers)
    if (promoted !== configuration.servers) {
      this.change(promoted)
      return
    }

    const moved = configuration.servers.map((server) => {
      const isKnown = server.id === this.view.core.id || peers.isReached(server.incarnation)
      const { host, port } = isKnown ? peers.addressOf(server) : server
      return isSameAddress(server, { host, port }) ? server : { ...server, host, port }
    })
    if (moved.every((server, index) => server === configuration.servers[index])) return

    cover('membership-changes.address-logged')
    this.change(moved)
  }

  /**
   * Refuses a request, but only after a read round has confirmed leadership. A refused server stops permanently, so a deposed
   * leader must not refuse it on the basis of an outdated configuration.
   */
  private refuse(reason: CopycatError, respond: Respond): void {
    this.driver.reads.add({
      ready: () => respond(encodeFailure(reason)),
      failed: (error) => respond(encodeFailure(error)),
    })
  }

  private tryAdvance(request: MembershipRequest): MembershipAnswer | CopycatError {
    try {
      return this.advance(request)
    } catch (error) {
      if (CopycatError.is(error)) return error
      throw error
    }
  }

  /** Starts the membership change that the request needs, if possible. Returns whether it is done, or why it is still pending. */
  private advance(request: MembershipRequest): MembershipAnswer {
    const { configuration } = this.view.core
    const servers = finishedServers(configuration)
    const goal = this.planGoal(servers, request)
    if (typeof goal === 'string') return { isDone: false, reason: goal }

    if (!areSame(goal, servers)) {
      const isPromotion = request.type === 'role' && request.role === 'voter'
      const next = isPromotion ? goal : withoutSecondVoter(goal, configuration.servers)
      const obstacle = this.missingMajorityOf(next)
      if (obstacle !== undefined) return { isDone: false, reason: obstacle }

      const outcome = this.change(next)
      return { isDone: false, reason: outcome === 'started' ? 'the change has started' : 'another change is in progress' }
    }

    const applied = this.view.state.configuration?.configuration
    if (applied !== undefined && !isChanging(applied) && areSame(goal, applied.servers)) return { isDone: true }
    return { isDone: false, reason: this.unavailableReason() }
  }

  /**
   * A change that takes a vote away can't finish without a majority of the remaining voters. It waits outside the log, because
   * once logged, it would take effect whenever they return, long after its caller has given up.
   * @returns why the change to `goal` has to wait, if it does.
   */
  private missingMajorityOf(goal: readonly Server[]): string | undefined {
    const { core, peers } = this.view
    const remaining = votersOf(goal)
    const present = votersOf(core.configuration.servers).filter(({ targetRole }) => targetRole === undefined)
    const takesVote = present.some(({ id }) => !remaining.some((voter) => voter.id === id))
    if (!takesVote) return undefined

    const missing = remaining.filter(({ id, incarnation }) => id !== core.id && !peers.isReached(incarnation))
    if (missing.length < remaining.length / 2) return undefined

    const reasons = missing.map(({ id }) => `member ${id} cannot be reached: ${peers.reasonFor(id)}`)
    return ['the change has not started, because the remaining voters would have no majority', ...reasons].join('; ')
  }

  /** @returns the servers that the request asks for, or why it has to wait. */
  private planGoal(servers: readonly Server[], request: MembershipRequest): readonly Server[] | string {
    if (request.type === 'join') return this.withJoiningMember(servers, request)
    if (request.role !== 'removed') return withRole(servers, request)

    return withoutMember(this.view.core.configuration, request.id, (server) => this.mayPromote(server))
  }

  /** A learner that has missed an upgrade stores entries like any other, but stops as soon as it has to apply that one. */
  private mayPromote({ id, incarnation }: Server): boolean {
    const { peers, upgrades } = this.view
    const code = peers.hellos.capabilitiesOf(id, incarnation)
    return peers.isReached(incarnation) && upgrades.missingRevisionOf(code) === undefined
  }

  private change(servers: readonly Server[]): 'started' | 'refused' {
    let outcome: 'started' | 'refused' = 'started'
    this.driver.configure({ type: 'configure', servers }, (result) => {
      if (typeof result === 'string') outcome = 'refused'
      else this.options.logger.info(`new membership as of entry ${result}: ${servers.map(({ id }) => id).join(', ')}`)
    })
    return outcome
  }

  /**
   * @returns the servers including the joining one, or why it cannot be added yet.
   * @throws {RemovedError}
   */
  private withJoiningMember(servers: readonly Server[], request: JoinRequest): readonly Server[] | string {
    const { core, peers } = this.view
    const { member, role, replaces, requester } = request
    const { id } = member
    const incarnation = requester?.incarnation ?? (id === core.id ? core.incarnation : peers.incarnationOf(id))

    const present = servers.find((server) => server.incarnation === incarnation)
    if (present !== undefined) {
      const others = servers.filter((server) => server.id !== replaces)
      const takesVote = servers.some((server) => server.id === replaces && server.role === 'voter')
      return takesVote && present.isPromotionDeferred === true ? withRole(others, { id, role: 'voter' }) : others
    }
    if (this.lists(incarnation)) return `member ${id} is being removed`

    const former = servers.find((server) => server.id === id)
    const isTaken = former !== undefined && peers.isReached(former.incarnation)
    const isRefused = requester !== undefined && !this.mayApply(id, requester, former !== undefined, isTaken)
    if (isRefused) throw new RemovedError(id)
    if (isTaken) return `another server with the id ${id} is already a member`

    if (incarnation === undefined || !peers.isReached(incarnation)) {
      peers.reach(member)
      return `member ${id} is not responding at ${member.host}:${member.port}: ${peers.reasonFor(id)}`
    }

    const missing = this.view.upgrades.missingRevisionOf(peers.hellos.capabilitiesOf(id, incarnation))
    if (missing !== undefined) {
      cover('membership-changes.older-release')
      return `member ${id} is running an older release: it needs one with ${missing}`
    }

    if (former !== undefined && peers.silenceOf(id) < this.options.electionTimeout)
      return `the former member ${id} may still be running`
    if (former !== undefined && requester !== undefined && this.options.rejoin === 'manual')
      return `member ${id} has lost its directory; call cluster.join(…) to let it rejoin`

    const replaced = former ?? servers.find((server) => server.id === replaces)
    const { host, port } = peers.addressOf(member)
    // A server that takes the place of another gets its role. A new voter starts as a learner whose promotion may have to wait.
    const place = replaced ?? { role: 'learner', ...(role === 'voter' && { isPromotionDeferred: true }) }
    const joining: Server = { ...place, incarnation, id, host, port }
    return this.withPromotions([...servers.filter((server) => server !== replaced), joining])
  }

  private withPromotions(servers: readonly Server[]): readonly Server[] {
    const promoted = withPromotions(servers, (server) => this.mayPromote(server))

    const waiting = (some: readonly Server[]): number => some.filter((server) => server.isPromotionDeferred === true).length
    if (waiting(promoted) > 0) cover('membership-changes.learner-waits')
    if (waiting(servers) - waiting(promoted) > 1) cover('membership-changes.promoted-together')

    return promoted
  }

  /**
   * Whether a server may join at its own request. One that was never a member may, unless its id was removed: then it needs the
   * option `join`. Otherwise a removed machine that is started with an empty disk would undo its removal. A former member is
   * refused if another running server has taken its id.
   */
  private mayApply(id: MemberId, requester: Requester, isListed: boolean, isTaken: boolean): boolean {
    if (!this.wasMember(requester)) return isListed || requester.isNew || this.isUnused(id)
    return isListed ? !isTaken : requester.isNew && this.options.rejoin === 'automatic'
  }

  /** Whether the id is new to the cluster: it is neither in the current configuration nor among the removed ids. */
  private isUnused(id: MemberId): boolean {
    const { servers, removedIds = [] } = this.view.core.configuration
    if (removedIds.includes(id) || servers.some((server) => server.id === id)) return false

    cover('membership-changes.joins-by-itself')
    return true
  }

  /** Whether the server is in the current configuration, or in the last one that is known to be committed. */
  private lists(incarnation: Incarnation | undefined): boolean {
    const { core, state } = this.view
    const servers = [...core.configuration.servers, ...(state.configuration?.configuration.servers ?? [])]
    return servers.some((server) => server.incarnation === incarnation)
  }

  /** Whether a committed configuration has listed the server. */
  private wasMember({ listedAt }: Requester): boolean {
    // If this log has another term at that index, the entry was never committed.
    return listedAt !== undefined && this.view.core.holds(listedAt.index, listedAt.term)
  }

  /** What the membership change in progress waits for, as text. */
  private unavailableReason(): string {
    const { core, peers, disk } = this.view
    const late = core.configuration.servers.filter(isCandidate).map(({ id, incarnation }) => {
      if (!peers.isReached(incarnation)) return `member ${id} cannot be reached: ${peers.reasonFor(id)}`

      return disk.shortageOf(id) ?? `member ${id} has yet to confirm that it has stored the last ${core.lag(incarnation)} entries`
    })
    return ['the change is in progress', ...late].join('; ')
  }
}
