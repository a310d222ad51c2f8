import { CopycatClient, type ResourceType } from '@copycat/core'
import { raftServerDefaults } from '@copycat/raft/internal'
import { CopycatReplica } from '@copycat/replica'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import {
  checkDuration,
  checkInteger,
  ConfigurationError,
  CopycatError,
  type Duration,
  type LoggerTarget,
  type MemberId,
  silentLogger,
  TimeoutError,
  toMilliseconds,
} from '@copycat/utils'
import {
  type ResolvedTestClusterOptions,
  resolveTestClusterOptions,
  type TestClientOptions,
  type TestClusterOptions,
} from './options.ts'
import { type PassingTime, RealTime } from './passing-time.ts'
import { QuietPeriods } from './quiet-periods.ts'
import { TestProcess } from './test-process.ts'
import { VirtualTime } from './virtual-time.ts'

/** A member, by its id, or a client of the cluster. */
export type Participant = MemberId | CopycatClient

/** The host name, context and transport of one run of a member or client, from its start until it is killed or closed. */
interface Life {
  readonly host: string
  readonly process: TestProcess
  readonly transport: LocalTransport
}

interface MemberLife extends Life {
  readonly replica: CopycatReplica
}

/** Milliseconds that opening, electing a leader and closing may take. */
const defaultTimeout = 60_000

/**
 * Minimum milliseconds after a fault, or a step of the test, before time is skipped. Longer than the default timeouts.
 */
const minSettlingTime = 65_000

const port = 5001

/** Bytes per log segment. Small, because preallocating segments has no use on an in-memory disk. */
const segmentSize = 1024 * 1024

const hostOf = (id: MemberId): string => `member-${id}`

/**
 * A cluster for tests: replicas and clients in this process, with a network and disks in memory.
 *
 * @example
 * ```ts
 * const cluster = await TestCluster.open({ size: 3, resources: [DistributedMap] })
 * const client = await cluster.client()
 * const stock = await client.create('/stock', DistributedMap<string, number>)
 *
 * await cluster.kill(await cluster.leader())
 * await cluster.until(stock.set('apples', 3))
 * await cluster.close()
 * ```
 */
export class TestCluster implements AsyncDisposable {
  /** Ids of all members, starting at 1, whether or not they are running. */
  readonly members: readonly MemberId[]
  private readonly options: ResolvedTestClusterOptions
  private readonly time: PassingTime
  private readonly network: LocalNetwork = new LocalNetwork()
  private readonly disks = new Map<MemberId, MemoryFileSystem>()
  private readonly lives = new Map<MemberId, MemberLife>()
  /** The resource types of each member that {@link update} has restarted with other code. */
  private readonly updated = new Map<MemberId, readonly ResourceType[]>()
  private readonly clients = new Map<CopycatClient, Life>()
  /** Killed replicas and clients that are still closing. */
  private readonly ending = new Set<Promise<void>>()
  private readonly quietPeriods: QuietPeriods
  private isPartitioned = false
  private starts = 0
  /** Milliseconds after a fault, or a step of the test, before time is skipped. */
  private settlingTime: number

  private constructor(options: ResolvedTestClusterOptions) {
    this.options = options
    this.settlingTime = Math.max(minSettlingTime, 2 * (options.sessionTimeout ?? 0))
    this.quietPeriods = new QuietPeriods({
      leaderStatus: () => this.lives.get(this.knownLeader() ?? 0)?.replica.server.status,
      settlingTime: () => this.settlingTime,
      isImpaired: () =>
        this.isPartitioned || [...this.lives.values(), ...this.clients.values()].some((life) => life.process.isPaused),
    })
    this.time = options.time === 'virtual' ? new VirtualTime(options.ioTimeout, this.quietPeriods) : new RealTime()

    this.members = Array.from({ length: options.size }, (_, index) => index + 1)
    for (const id of this.members) this.disks.set(id, new MemoryFileSystem())
  }

  /**
   * Starts all members. Resolves when each of them knows a leader and has a session.
   * @throws (rejects) {ConfigurationError}, and as `CopycatReplica.open` does.
   */
  static async open(options: TestClusterOptions): Promise<TestCluster> {
    const cluster = new TestCluster(resolveTestClusterOptions(options))
    try {
      await cluster.start(cluster.members)
    } catch (error) {
      await cluster.close()
      throw error
    }
    return cluster
  }

  /**
   * The replica of a running member.
   * @throws {ConfigurationError} when it is not running.
   */
  replica(id: MemberId): CopycatReplica {
    return this.life(id).replica
  }

  /**
   * Opens a client on its own host. Closing the cluster closes the client too.
   * @throws (rejects) as `CopycatClient.open` does.
   */
  async client(options: TestClientOptions = {}): Promise<CopycatClient> {
    this.settlingTime = Math.max(this.settlingTime, 2 * toMilliseconds('sessionTimeout', options.sessionTimeout ?? 0))

    this.starts += 1
    const life = this.begin(`client-${this.starts}`)
    const members = this.members.map((id) => `${hostOf(id)}:${port}`)
    const opening = CopycatClient.open({
      ...options,
      logger: life.process.logger(options.logger ?? this.logger),
      members,
      transport: life.transport,
      context: life.process,
    })

    const client = await this.until(opening)
    this.clients.set(client, life)
    return client
  }

  /**
   * Lets time pass until a majority of the members knows the leader. Resolves with the leader's id.
   * @throws (rejects) {TimeoutError}
   */
  async leader(timeout: Duration = defaultTimeout): Promise<MemberId> {
    const limit = checkDuration('timeout', timeout)

    const start = this.time.context.monotonic()
    for (;;) {
      const leader = this.knownLeader()
      if (leader !== undefined) return leader

      const left = start + limit - this.time.context.monotonic()
      if (left <= 0) throw new TimeoutError(`a majority of the members still has no leader after ${limit} ms`)
      await this.time.advance(Math.min(left, 10))
    }
  }

  /**
   * Lets this much time pass. On virtual time, everything that is due by then has happened when this resolves; with 0,
   * everything that is already due. In spans of an hour or more, periods in which nothing is due are skipped.
   * @throws (rejects) {ConfigurationError}
   */
  async advance(duration: Duration): Promise<void> {
    const milliseconds = toMilliseconds('advance(duration)', duration)
    checkInteger('milliseconds', milliseconds, 0)
    await this.time.advance(milliseconds)
  }

  /**
   * Lets time pass until the promise settles, and settles in the same way.
   * @param timeout longest time in milliseconds.
   * @throws (rejects) {TimeoutError} when the promise has not settled by then.
   */
  until<T>(promise: PromiseLike<T>, timeout: Duration = defaultTimeout): Promise<T> {
    return this.time.until(promise, toMilliseconds('timeout', timeout))
  }

  /** Milliseconds since 1970 on the cluster's clock. */
  now(): number {
    return this.time.context.wall()
  }

  /**
   * Cuts participants in different groups off from each other; messages between them are lost silently. A participant that is in
   * no group reaches all others. Replaces an earlier partition.
   */
  partition(...groups: readonly (readonly Participant[])[]): void {
    this.network.partition(...groups.map((group) => group.map((participant) => this.hostOf(participant))))
    this.isPartitioned = true
  }

  /** Ends the partition. */
  heal(): void {
    this.network.heal()
    this.isPartitioned = false
    this.quietPeriods.disturb(this.time.context.monotonic())
  }

  /**
   * Kills a participant, as SIGKILL or a power failure would: it cannot close its session, and a member loses what it had not
   * synced to its disk. Its calls in flight reject as time passes, and it logs nothing more.
   * @throws (rejects) {ConfigurationError} when it is not running.
   */
  async kill(participant: Participant): Promise<void> {
    const life = this.life(participant)
    const copycat = typeof participant === 'number' ? this.replica(participant) : participant

    life.process.kill()
    this.quietPeriods.disturb(this.time.context.monotonic())
    const gone = life.transport.close()

    if (typeof participant === 'number') {
      this.disks.get(participant)!.powerCut()
      this.lives.delete(participant)
    } else this.clients.delete(participant)

    const ending = gone
      .then(() => copycat.close())
      .catch(() => undefined)
      .finally(() => this.ending.delete(ending))
    this.ending.add(ending)
    await this.until(gone)
  }

  /**
   * Restarts members from what is on their disks. Resolves when they know a leader and have a session, which needs a
   * majority.
   * @throws (rejects) {ConfigurationError} when one of them is running; as `CopycatReplica.open` does.
   */
  async restart(...ids: readonly MemberId[]): Promise<void> {
    for (const id of ids) {
      if (!this.members.includes(id)) throw new ConfigurationError('member', id, `must be one of ${this.members.join(', ')}`)
      if (this.lives.has(id)) throw new ConfigurationError('member', id, 'must be a member that is not running')
    }

    await this.start(ids)
  }

  /**
   * One step of a rolling update or rollback: drains the member if it is running, and starts it with different code on the same
   * disk. Resolves when it is ready, so that the next member can follow.
   * @throws (rejects) as {@link restart} does, or with the reason why the member cannot run this code.
   */
  async update(id: MemberId, resources: readonly ResourceType[]): Promise<void> {
    if (this.lives.has(id)) {
      await this.until(this.replica(id).drain())
      await this.kill(id)
    }

    this.updated.set(id, resources)
    const { upgradeAfter = raftServerDefaults.upgradeAfter! } = this.options
    if (upgradeAfter < Infinity) this.settlingTime = Math.max(this.settlingTime, upgradeAfter + minSettlingTime)
    await this.restart(id)

    const replica = this.replica(id)
    const { server } = replica
    const messageOf = async (code: string): Promise<string | undefined> =>
      (await this.until(replica.health())).problems.find((problem) => problem.code === code)?.message

    for (let waited = 0; waited < defaultTimeout && server.state !== 'failed'; waited += 100) {
      if (server.status.mayVote && (await messageOf('COPYCAT_STARTING')) === undefined) return
      await this.advance(100)
    }
    if (server.status.failure !== undefined) throw server.status.failure

    const unreadable = await messageOf('COPYCAT_RESOURCE_UNREADABLE')
    if (unreadable !== undefined) throw new CopycatError('COPYCAT_RESOURCE_UNREADABLE', unreadable, { outcome: 'not-applied' })
  }

  /**
   * Pauses a participant, as SIGSTOP would. Time keeps passing, but none of the participant's code runs until {@link resume}.
   * @throws {ConfigurationError} when it is not running.
   */
  pause(participant: Participant): void {
    this.life(participant).process.pause()
  }

  /**
   * Resumes a paused participant. Everything that became due in the meantime happens now, timers first.
   * @throws {ConfigurationError} when it is not running.
   */
  resume(participant: Participant): void {
    this.life(participant).process.resume()
    this.quietPeriods.disturb(this.time.context.monotonic())
  }

  /** Closes all clients and members, whatever state they are in. Closing twice does nothing. */
  async close(): Promise<void> {
    this.heal()

    const clients = [...this.clients]
    const lives = [...this.lives.values()]
    this.clients.clear()
    this.lives.clear()

    for (const { process } of [...clients.map(([, life]) => life), ...lives]) process.resume()
    await this.until(Promise.all(clients.map(([client, { transport }]) => client.close().finally(() => transport.close()))))
    const closing = lives.map(({ replica, transport }) => replica.close().finally(() => transport.close()))
    await this.until(Promise.all([...closing, ...this.ending]))
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  private get logger(): LoggerTarget {
    return this.options.logger ?? silentLogger
  }

  private async start(ids: readonly MemberId[]): Promise<void> {
    const { size: _size, time: _time, ioTimeout: _ioTimeout, seed: _seed, ...settings } = this.options
    const members = this.members.map((id) => ({ id, host: hostOf(id), port }))

    const started = ids.map((id) => {
      const life = this.begin(hostOf(id))
      const replica = new CopycatReplica({
        checkDeterminism: true,
        bootstrap: 'all',
        ...settings,
        resources: this.updated.get(id) ?? settings.resources,
        memberId: id,
        members,
        transport: life.transport,
        context: life.process,
        logger: life.process.logger(this.logger),
        storage: new Storage({ directory: 'data', fileSystem: this.disks.get(id)!, maxSegmentSize: segmentSize }),
      })
      this.lives.set(id, { ...life, replica })
      return replica
    })

    await this.until(Promise.all(started.map((replica) => replica.open())))
  }

  private begin(host: string): Life {
    const process = new TestProcess(this.time.context, this.options.seed, `${host} ${++this.starts}`)
    return {
      host,
      process,
      transport: new LocalTransport({ network: this.network, host, context: process, logger: process.logger(this.logger) }),
    }
  }

  private life(id: MemberId): MemberLife
  private life(participant: Participant): Life
  private life(participant: Participant): Life {
    const life = typeof participant === 'number' ? this.lives.get(participant) : this.clients.get(participant)
    if (life === undefined)
      throw new ConfigurationError('participant', participant, 'must be a running member or client of this cluster')
    return life
  }

  /** The host of a participant. A member has one even when it does not run. */
  private hostOf(participant: Participant): string {
    return typeof participant === 'number' && this.members.includes(participant)
      ? hostOf(participant)
      : this.life(participant).host
  }

  private knownLeader(): MemberId | undefined {
    const servers = [...this.lives.values()]
      .filter(({ replica }) => replica.isOpen)
      .map(({ replica }) => replica.server)
      .filter(({ state }) => state !== 'closed' && state !== 'failed')

    const leaders = servers.filter(({ state }) => state === 'leader').sort((one, other) => other.status.term - one.status.term)
    const [first] = leaders
    if (first === undefined) return undefined

    const term = first.status.term
    const followers = servers.filter(({ leader, status }) => leader === first.memberId && status.term === term)
    return followers.length > this.members.length / 2 ? first.memberId : undefined
  }
}
