import { setTimeout as delay } from 'node:timers/promises'
import { AdminClient } from '@copycat/client'
import { CopycatClient } from '@copycat/core'
import type { Health } from '@copycat/protocol'
import { CopycatReplica, type ReplicaServer } from '@copycat/replica'
import type { AnyReplicaOptions } from '@copycat/replica/internal'
import { StorageLockedError } from '@copycat/storage'
import type { LockOwner } from '@copycat/storage/internal'
import { TransportError } from '@copycat/transport'
import { ClosedError, ConfigurationError, CopycatError, type Logger, TimeoutError } from '@copycat/utils'
import { checkDirectoryMember } from '../environment/directory-member.ts'
import { issueJoinToken, noTokenWithoutAddress } from '../environment/issue-token.ts'
import { localMember, unreachableReason } from '../environment/local-cluster.ts'
import { MemberFileUpdater } from '../environment/member-file.ts'
import { withSource } from '../environment/settings.ts'
import type { SharedDirectory } from '../environment/shared-directory.ts'
import type { CopycatInstance } from './copycat-instance.ts'
import { describePlace, type Plan, type Request } from './plan.ts'
import { isOutdatedCode, Standby } from './standby.ts'

/** Milliseconds after which a client that has found no cluster gives up, or, if it may wait longer, warns and tries again. */
const clientOpenTimeout = 30_000

/** Milliseconds after which a member that is still opening logs its role. By then it knows whether it got the directory lock. */
const announceDelay = 2_000

/** Milliseconds after which a member says what it is waiting for, once for each reason. */
const waitingDelay = 4_000

/** Milliseconds that a client allows for a standby to take over, before it concludes that nobody runs the local cluster. */
const takeoverDelay = 500

/** What a {@link RoleRunner} tells its owner. */
export interface RoleEvents {
  /** Receives the log line that says whether the process has become a member or a client, and why, or whom it waits for. */
  announce(line: string): void
  /** The client or the member has failed permanently, after the opening. */
  failed(failure: Error): void
}

/**
 * Runs this process's role in its cluster: a replica for a member, or a client. A standby (a process that shares another's
 * data directory) has a client, and also a replica once it takes over. Its calls keep using the client, so that its session
 * survives.
 */
export class RoleRunner {
  /** Resolves when this process has started to open its member or its client. */
  readonly begun: Promise<void>
  /** The server of the member that this process runs, or is opening. */
  server: ReplicaServer | undefined
  /** The member that this process runs, once it is open. */
  private replica: CopycatReplica | undefined
  // Fields that hold secrets are `#private`, so that printing this object does not show them.
  readonly #plan: Plan
  readonly #request: Request
  private readonly logger: Logger
  private readonly events: RoleEvents
  /** The replica or client that handles the application's calls. */
  private current: CopycatReplica | CopycatClient | undefined
  private standby: Standby | undefined
  private memberFile: MemberFileUpdater | undefined
  private begin!: () => void
  private openingFailure: unknown
  private hasOpened = false
  private isClosing = false

  /** @throws {ConfigurationError} */
  constructor(request: Request, plan: Plan, logger: Logger, events: RoleEvents) {
    this.#request = request
    this.#plan = plan
    this.logger = logger
    this.events = events
    this.begun = new Promise((resolve) => (this.begin = resolve))
    this.current = plan.member === undefined ? new CopycatClient(plan.client) : new CopycatReplica(plan.member)
  }

  /** A local or temporary cluster has no fixed port, so this names the one that its member uses now. */
  get connection(): CopycatInstance['connection'] {
    const { members, transport } = this.#plan.client
    const { kind } = this.#request.placement
    if (kind === 'member' || kind === 'client') return { members, transport }

    return { members: [localMember(this.replica?.server.address.port ?? this.#plan.directory?.listening?.port)], transport }
  }

  /** Resolves, once the cluster is found, with the replica or client that handles the application's calls. */
  async open(): Promise<CopycatReplica | CopycatClient> {
    try {
      const owner = await this.openMember()
      this.begin()
      if (owner !== undefined) await checkDirectoryMember(this.#request, owner)
      if (this.replica === undefined) await this.openClient(await this.findOwner(owner))
    } catch (error) {
      throw this.explained(this.openingFailure ?? error)
    }

    this.hasOpened = true
    if (this.replica !== this.current) this.current!.onFailure((failure) => this.events.failed(failure))
    return this.current!
  }

  async health(): Promise<Health> {
    const { current, replica } = this
    const health = await current!.health()
    return replica === undefined || replica === current || !health.isReady ? health : replica.health()
  }

  /** @throws (rejects) as `CopycatInstance.joinToken`. */
  async joinToken(): Promise<string> {
    const { server } = this
    const request = this.#request
    const plan = this.#plan
    if (request.placement.kind === 'local' || request.placement.kind === 'temporary') throw noTokenWithoutAddress()

    return issueJoinToken(plan.secrets, async () => {
      if (server !== undefined) return { ...server.status, members: server.cluster.members }

      const { members, transport, clusterId } = plan.client
      await using admin = new AdminClient({ members, transport, ...(clusterId !== undefined && { clusterId }) })
      const reports = (await admin.reports()).flatMap(({ report }) => report ?? [])
      if (reports.length === 0)
        throw new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', 'no member is responding. Start one to get a join token')

      return reports.reduce((newest, report) => (report.lastApplied > newest.lastApplied ? report : newest))
    })
  }

  /**
   * Stops workers from taking new work. Calls keep working, and a standby still takes over: Ctrl+C reaches all processes at once,
   * and it needs a member to record its last jobs.
   */
  quiesce(): void {
    if (this.hasOpened) this.current!.quiesce()
  }

  /** @param timeout milliseconds for the work in progress. */
  async drain(timeout: number): Promise<void> {
    if (!this.hasOpened) return this.close()

    const end = performance.now() + timeout
    const left = (): number => Math.max(0, end - performance.now())

    this.quiesce()
    if (this.memberFile !== undefined) await this.memberFile.close()
    await this.current!.drain({ timeout: left() })
    await this.standby?.stop()
    await this.replica?.drain({ timeout: Math.max(left(), 1_000) })
    await this.close()
  }

  async close(): Promise<void> {
    this.isClosing = true
    const stopped = this.standby?.stop()
    try {
      if (this.memberFile !== undefined) await this.memberFile.close()
      await this.current?.close()
      await stopped
      await this.replica?.close()
    } finally {
      await this.#plan.transport.close()
    }
  }

  /**
   * Opens the replica, if this process is a member and gets the directory lock.
   * @returns the pid that holds the lock instead.
   */
  private async openMember(): Promise<number | undefined> {
    const { current: replica } = this
    const request = this.#request
    const plan = this.#plan
    if (!(replica instanceof CopycatReplica)) return undefined

    const { directory } = plan
    const owner = await directory?.owner({ wait: false })
    if (owner !== undefined) return owner.pid

    let line: string | undefined = describePlace(request)
    const announce = (): void => {
      if (line !== undefined) this.events.announce(line)
      line = undefined
    }
    const timer = setTimeout(announce, announceDelay)
    const announced = new Set<string>()
    const waiting = setInterval(() => void this.announceWaiting(replica, announced), waitingDelay)

    try {
      await replica.open(() => {
        this.server = replica.server
        this.begin()
      })
    } catch (error) {
      this.server = undefined
      if (CopycatError.is(error, 'COPYCAT_STORAGE_MISMATCH')) await checkDirectoryMember(request)
      if (!CopycatError.is(error, 'COPYCAT_STORAGE_LOCKED')) throw error
      return error instanceof StorageLockedError ? error.pid : ((await directory?.owner())?.pid ?? 0)
    } finally {
      clearTimeout(timer)
      clearInterval(waiting)
    }

    announce()
    await this.run(replica)
    return undefined
  }

  /**
   * Names the process that runs the member, for the log line.
   * @param pid the process that had the lock when this one tried to take it.
   * @throws (rejects) {TransportError} if it is already certain that the local cluster will not answer.
   */
  private async findOwner(pid: number | undefined): Promise<string | undefined> {
    const { placement, options } = this.#request
    const { directory, member } = this.#plan
    if (placement.kind !== 'local' || directory === undefined) return pid === undefined ? undefined : `process ${pid}`

    // Without an owner, a standby starts the member itself, and a client that does not wait for its cluster can be patient.
    const needsOwner = member === undefined && options.waitForCluster !== false
    let owner: LockOwner | undefined = await directory.owner()
    if (owner === undefined && needsOwner) owner = await delay(takeoverDelay).then(() => directory.owner({ wait: false }))
    if (owner === undefined && !needsOwner) return pid === undefined ? undefined : `process ${pid}`

    const reason = unreachableReason(directory.path, owner)
    if (reason !== undefined) throw new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', reason)

    const { listening } = directory
    return `process ${owner!.pid}${listening?.lock === owner!.id ? ` (${listening.program})` : ''}`
  }

  /** The server logs whom it waits for as info, which the default logger drops, and warns only much later. */
  private async announceWaiting(replica: CopycatReplica, announced: Set<string>): Promise<void> {
    if (this.#request.options.logger !== undefined || this.#request.placement.kind === 'local') return

    const health = await replica.health().catch(() => undefined)
    const { message = '' } = health?.problems[0] ?? {}

    // While the others are simply not started yet, the errors of connecting to them are noise.
    const reason = /member \d+ is waiting for [^;]* to bootstrap the cluster/.exec(message)?.[0] ?? message.replace(/^.*?: /, '')
    const kind = reason.replace(/\d+/g, '')
    if (reason === '' || replica.isOpen || announced.has(kind)) return

    announced.add(kind)
    this.events.announce(`is still opening; ${reason}`)
  }

  private async openClient(owner: string | undefined): Promise<void> {
    const { logger } = this
    const request = this.#request
    const plan = this.#plan
    const mayWait = plan.member !== undefined || request.options.waitForCluster === false
    const { openTimeout = mayWait ? Infinity : clientOpenTimeout } = request.options
    this.events.announce(describePlace(request, owner))

    for (let left = openTimeout; ; left -= clientOpenTimeout) {
      if (this.isClosing) throw new ClosedError('Copycat was closed before it finished opening', { outcome: 'not-applied' })

      if (plan.member !== undefined) this.standby ??= this.standBy(plan.member, plan.directory!)
      this.current = new CopycatClient({ ...plan.client, openTimeout: Math.min(left, clientOpenTimeout) })
      try {
        await this.current.open()
        return
      } catch (error) {
        if (!CopycatError.is(error, 'COPYCAT_TIMEOUT')) throw error

        const message = `no cluster was found: ${error.message}. ${this.adviceForClient}`
        if (left <= clientOpenTimeout) throw new TimeoutError(message, { outcome: 'not-applied', cause: error })
        logger.warn(message)
      }
    }
  }

  private get adviceForClient(): string {
    const { placement, settings } = this.#request
    if (placement.kind === 'local' || placement.kind === 'temporary')
      return 'Check that the application hosting the local cluster is running and is not paused in a debugger'
    if (settings.stored?.hasMembers === true)
      return 'Check that a majority of the members are running. If they are gone for good, see "Lost majority" in the manual'

    const { members, secret, clusterId } = settings.sources
    const names = settings.clusterId === undefined ? `${members} and ${secret}` : `${members}, ${secret} and ${clusterId}`
    const advice = `Check that a majority of the members are running, and that ${names} match their settings`
    // A data directory suggests that it was meant to be a member.
    return settings.dataDir === undefined ? advice : `${advice}. This process is a client, because ${placement.reason}`
  }

  private standBy(options: AnyReplicaOptions, directory: SharedDirectory): Standby {
    return new Standby(directory, this.logger, {
      isStarting: () => !this.hasOpened,
      open: (signal) => CopycatReplica.open({ ...options, signal }),
      tookOver: (replica) => {
        this.logger.info(`took over the member in ${directory.path}`)
        void this.run(replica)
      },
      failed: (error) => {
        this.openingFailure = error
        void this.current?.close()
      },
    })
  }

  private async run(replica: CopycatReplica): Promise<void> {
    const { directory } = this.#plan
    this.replica = replica
    this.server = replica.server
    directory?.recordStart()

    replica.onFailure((failure) => {
      directory?.recordFailure(failure)
      // `onFailure` also fires if only the replica's own session has ended, which a standby does not use.
      if (replica === this.current || replica.server.state === 'failed') this.events.failed(failure)
    })

    const { placement, settings } = this.#request
    if (placement.kind === 'local') await directory?.recordPort(replica.server.address.port)

    if (settings.stored === undefined) return
    this.memberFile = new MemberFileUpdater(directory!.path, replica.server, this.logger)
    await this.memberFile.update(settings.stored.givenSecrets)
  }

  private explained(error: unknown): unknown {
    const { placement, settings } = this.#request
    const isListed = placement.kind === 'member' && settings.stored?.hasMembers !== true
    if (isListed && CopycatError.is(error, 'COPYCAT_TRANSPORT_ADDRESS_IN_USE')) {
      const { memberId, members } = settings.sources
      const message =
        `the port of member ${placement.memberId} is in use. Is another process running with `
        + `${memberId}=${placement.memberId}? Each member needs its own id. If not, stop the program that is using the port, `
        + `or choose another port in ${members}. Cause: ${error.message}`
      return new ConfigurationError(memberId, placement.memberId, 'must be a member whose port is free', message)
    }

    if (placement.kind !== 'local') return withSource(error, settings)
    if (isOutdatedCode(error)) {
      const rule = `must include the code that wrote the data in ${placement.dataDir}`
      const advice = `Restore that code, or delete ${placement.dataDir} to start over without its data`
      return new ConfigurationError('resources', undefined, rule, `option resources ${rule}. ${advice}. Cause: ${error.message}`)
    }
    return withSource(error, settings)
  }
}
