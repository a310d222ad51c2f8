import {
  DistributedLeaderElection,
  DistributedLock,
  DistributedSemaphore,
  type LockHandle,
} from '@copycat/resources-coordination'
import { errorText } from '../simulator/index.ts'
import { CopycatError } from '@copycat/utils'
import { type Actor, type Calls, deadline } from './calls.ts'
import type { HeldRequest } from './held-request.ts'
import type { HoldDemand } from './hold-histories.ts'
import type { HoldOracle } from './hold-oracle.ts'
import { LeaderJobs } from './leader-jobs.ts'

/** Milliseconds that a client waits for something to hold. */
const patience = 5_000
/** Longest time that a client holds something, in milliseconds; shorter when all clients must get it in time. */
const holdMillis = 900
const quickHoldMillis = 200
/** Permits of each semaphore at first. Clients change the number between this and the most that one of them asks for. */
const permits = 3
/** What follows the path of a lock: nothing, or a key. The oracle judges each as a lock of its own. */
const keys = ['', '#a', '#a', '#a', '#b']

/** Clients that hold locks and permits of semaphores, and that win elections. */
export class Holders {
  private readonly calls: Calls
  private readonly holds: HoldOracle
  /** When the first server had applied the end of a session. */
  private readonly endedAt: ReadonlyMap<number, number>
  /** The session that leads, by path and epoch. */
  private readonly leaders = new Map<string, number>()
  /** The name that the leader has told as a candidate, by path and epoch. */
  private readonly names = new Map<string, string | undefined>()
  private readonly jobs: LeaderJobs

  constructor(calls: Calls, holds: HoldOracle, endedAt: ReadonlyMap<number, number>) {
    this.calls = calls
    this.holds = holds
    this.endedAt = endedAt
    this.jobs = new LeaderJobs(calls)
  }

  /** Makes several requests at once, because the keys would rarely be contended otherwise. */
  async lockKeys(path: string, actor: Actor): Promise<void> {
    await Promise.all(Array.from({ length: 3 }, () => this.lock(path + actor.random.pick(keys), actor)))
  }

  async lock(path: string, actor: Actor): Promise<void> {
    const lock = await this.lockAt(path, actor)
    if (lock === undefined) return

    if (actor.random.chance(1, 4)) {
      await this.calls.attempt('isLocked', actor, () => lock.isLocked({ timeout: deadline }))
      return
    }

    await this.holdLock(path, lock, actor)
  }

  async holdLock(path: string, lock: DistributedLock, actor: Actor): Promise<void> {
    const { random } = actor
    const wait = random.chance(1, 2) ? undefined : random.pick([0, random.integer(2_000)])
    const demand = { path, total: 1, permits: 1, mayBeRefused: wait !== undefined }
    await this.hold(demand, actor, (signal) =>
      wait === undefined ? lock.lock({ signal }) : lock.tryLock({ timeout: wait, signal }),
    )
  }

  private async lockAt(path: string, actor: Actor): Promise<DistributedLock | undefined> {
    const [resource, key] = path.split('#')
    const lock = await this.calls.create(resource!, DistributedLock, actor)
    return key === undefined ? lock : lock?.forKey(key)
  }

  async semaphore(path: string, actor: Actor): Promise<void> {
    const semaphore = await this.calls.create(path, DistributedSemaphore, actor)
    if (semaphore === undefined) return

    const stored = await this.calls.attempt('initialize', actor, () => semaphore.initialize(permits, { timeout: deadline }))
    if (stored === undefined) return

    const count = actor.random.between(1, 2)
    const wait = actor.random.chance(2, 3) ? undefined : actor.random.integer(2_000)
    const demand = { path, total: permits, permits: count, mayBeRefused: wait !== undefined }
    if (actor.random.chance(1, 6)) {
      const total = actor.random.between(2, permits)
      const resize = (): Promise<void> => semaphore.setPermits(total, { timeout: deadline })
      await this.calls.attempt('setPermits', actor, () => this.holds.resize(actor, demand, total, resize))
    }

    await this.hold(demand, actor, (signal) =>
      wait === undefined ? semaphore.acquire(count, { signal }) : semaphore.tryAcquire(count, { timeout: wait, signal }),
    )
  }

  async elect(path: string, actor: Actor): Promise<void> {
    if (actor.random.chance(1, 4)) {
      await this.jobs.work(path.replace('/election', '/job'), actor)
      return
    }

    const election = await this.calls.create(path, DistributedLeaderElection<string>, actor)
    if (election === undefined) return
    if (actor.random.chance(1, 2)) {
      await this.askWhoLeads(path, election, actor)
      return
    }

    await this.lead(path, election, actor)
  }

  async lead(path: string, election: DistributedLeaderElection<string>, actor: Actor): Promise<void> {
    await this.hold({ path, total: 1, permits: 1, mayBeRefused: false }, actor, async (signal) => {
      const term = await election.campaign({ signal, data: actor.name })
      if (!term.signal.aborted) this.checkName(path, term.epoch, actor.name)
      return {
        get token() {
          return term.epoch
        },
        signal: term.signal,
        release: () => term.resign(),
        precondition: () => term.precondition(),
        [Symbol.asyncDispose]: () => term.resign(),
      }
    })
  }

  /** `one-leader-per-epoch`: a session that has ended does not lead, epochs never fall, and each epoch has one leader. */
  private async askWhoLeads(path: string, election: DistributedLeaderElection<string>, actor: Actor): Promise<void> {
    const startedAt = actor.world.now()
    const knownEpoch = this.holds.highest(path)
    const leader = await this.calls.attempt('leader', actor, () => election.leader({ timeout: deadline }))
    if (leader === undefined) return

    const { epoch, session, data } = leader
    this.checkName(path, epoch, data)

    const endedAt = this.endedAt.get(session) ?? Infinity
    if (endedAt < startedAt)
      this.calls.ports.fail(
        'one-leader-per-epoch',
        `session ${session} leads ${path} in epoch ${epoch} at ${startedAt} ms, but it ended at ${endedAt} ms`,
      )

    if (epoch < knownEpoch)
      this.calls.ports.fail('one-leader-per-epoch', `${path} is led in epoch ${epoch} after an election in epoch ${knownEpoch}`)

    const first = this.leaders.get(`${path} ${epoch}`)
    if (first !== undefined && first !== session)
      this.calls.ports.fail('one-leader-per-epoch', `sessions ${first} and ${session} both lead ${path} in epoch ${epoch}`)
    this.leaders.set(`${path} ${epoch}`, session)
  }

  /** The leader of an epoch is the candidate that has told this name. */
  private checkName(path: string, epoch: number, name: string | undefined): void {
    const key = `${path} ${epoch}`
    if (this.names.has(key) && this.names.get(key) !== name)
      this.calls.ports.fail('one-leader-per-epoch', `${name} leads ${path} in epoch ${epoch}, and so does ${this.names.get(key)}`)
    this.names.set(key, name)
  }

  /** Asks for something and holds it for a time; meanwhile writes to an external store, which checks the tokens. */
  private async hold(
    demand: HoldDemand,
    actor: Actor,
    obtain: (signal: AbortSignal) => Promise<LockHandle | undefined>,
  ): Promise<void> {
    const { world, random } = actor
    const request = this.holds.ask(actor, demand)
    const waitLimit = this.calls.impatient(actor, random.chance(1, 8) ? random.integer(1_000) : patience)
    const startedAt = world.now()
    let hold: LockHandle | undefined

    try {
      hold = await obtain(waitLimit.signal)
    } catch (error) {
      waitLimit.end()
      const hadNoEffect =
        CopycatError.is(error) && error.outcome === 'not-applied' && !CopycatError.is(error, 'COPYCAT_LOCK_LOST')
      if (hadNoEffect) request.failed()
      else request.unknown()
      await this.calls.refused(error, demand.path, actor, startedAt, waitLimit.millis < patience)

      return
    }

    waitLimit.end()
    this.calls.counts.acknowledged += 1
    if (hold === undefined) {
      request.refused()
      return
    }

    let token: number
    try {
      token = hold.token
    } catch {
      // The hold was lost between the answer and this line.
      request.unknown()
      return
    }

    request.granted(token, hold.signal)
    await this.useHold(hold, request, actor)
  }

  private async useHold(hold: LockHandle, request: HeldRequest, actor: Actor): Promise<void> {
    const { world, random } = actor
    const millis = this.calls.isCalm(world.now()) || !world.mayStart ? quickHoldMillis : holdMillis
    for (let writes = random.integer(4); writes > 0; writes--) {
      await world.sleep(random.integer(millis / 3))
      let token: number
      try {
        token = hold.token
      } catch (error) {
        if (!CopycatError.is(error, 'COPYCAT_LOCK_LOST')) this.calls.ports.fail('uncaught', errorText(error))
        break
      }

      this.holds.write(request, token)
    }

    const isLost = hold.signal.aborted
    await this.calls.attempt('release', actor, () => request.release(() => hold.release()), undefined, isLost)
  }

  /** Called at the end, when all other clients have closed: nothing may be held any more. */
  checkFree({ path, total }: HoldDemand, actor: Actor): Promise<void> {
    if (path.startsWith('/election')) return this.checkNoLeader(path, actor)
    if (path.startsWith('/lock')) return this.checkUnlocked(path, actor)
    return this.checkPermitsFree(path, total, actor)
  }

  private async checkNoLeader(path: string, actor: Actor): Promise<void> {
    const election = await this.calls.create(path, DistributedLeaderElection, actor)
    if (election === undefined) return

    const leader = await this.calls.attempt('leader', actor, () => election.leader({ timeout: deadline }))
    if (leader !== undefined)
      this.calls.ports.fail('one-leader-per-epoch', `session ${leader.session} leads ${path} although all clients have closed`)
  }

  private async checkUnlocked(path: string, actor: Actor): Promise<void> {
    const lock = await this.lockAt(path, actor)
    if (lock === undefined) return

    const isLocked = await this.calls.attempt('isLocked', actor, () => lock.isLocked({ timeout: deadline }))
    if (isLocked === true) this.calls.ports.fail('exclusive-ownership', `${path} is locked although all clients have closed`)
  }

  private async checkPermitsFree(path: string, total: number, actor: Actor): Promise<void> {
    const semaphore = await this.calls.create(path, DistributedSemaphore, actor)
    if (semaphore === undefined) return

    const stored = await this.calls.attempt('initialize', actor, () => semaphore.initialize(total, { timeout: deadline }))
    const free = await this.calls.attempt('availablePermits', actor, () => semaphore.availablePermits({ timeout: deadline }))
    if (free !== undefined && stored !== undefined && free !== stored)
      this.calls.ports.fail(
        'exclusive-ownership',
        `${free} of ${stored} permits of ${path} are free although all clients have closed`,
      )
  }
}
