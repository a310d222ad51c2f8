import { setTimeout as delay } from 'node:timers/promises'
import { AdminClient } from '@copycat/client'
import { CopycatClient } from '@copycat/core'
import type { Health } from '@copycat/protocol'
import { CopycatReplica, type ReplicaServer } from '@copycat/replica'
import type { AnyReplicaOptions } from '@copycat/replica/internal'
import { StorageLockedError } from '@copycat/storage'
import type { LockOwner } from '@copycat/storage/internal'
import { TransportError } from '@copycat/transport'
import { ClosedError, CopycatError, type Logger, TimeoutError } from '@copycat/utils'
import { checkDirectoryMember } from '../environment/directory-member.ts'
import { issueJoinToken, noTokenWithoutAddress } from '../environment/issue-token.ts'
import { localMember, unreachableReason } from '../environment/local-cluster.ts'
import type { MemberFileUpdater } from '../environment/member-file.ts'
import { isLoopback } from '../environment/member-list.ts'
import type { SharedDirectory } from '../environment/shared-directory.ts'
import type { CopycatInstance } from './copycat-instance.ts'
import { adviceForClient, explainOpeningError } from './opening-errors.ts'
import { OpeningProgress } from './opening-progress.ts'
import { describePlace, type Plan, type Request } from './plan.ts'
import { recordMember } from './record-member.ts'
import { Standby } from './standby.ts'

/** Milliseconds after which a client that has found no cluster gives up, or, if it may wait longer, warns and tries again. */
const clientOpenTimeout = 30_000

/** Milliseconds that a client allows for a standby to take over, before it concludes that nobody runs the local cluster. */
const takeoverDelay = 500

/** How the attempt to open this process's member ended. */
type MemberOpening =
  | { readonly kind: 'opened' }
  | { readonly kind: 'not-a-member' }
  /** Another process has the data directory. `pid` is 0 if that process is unknown. */
  | { readonly kind: 'locked'; readonly pid: number }

/** What a {@link RoleRunner} tells its owner. */
export interface RoleEvents {
  /** Receives the log line that says whether the process has become a member or a client, and why, or whom it waits for. */
  announce(line: string): void
  /** The client or the member has failed permanently, after the opening. */
  onFailure(failure: Error): void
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
  private current: CopycatReplica | CopycatClient
  private standby: Standby | undefined
  private memberFile: MemberFileUpdater | undefined
  private readonly beginning = Promise.withResolvers<void>()
  /** Why the standby gave up during the opening. It closes the client, whose own error would hide this cause. */
  private openingFailure: unknown
  private hasOpened = false
  private isClosing = false

  /** @throws {ConfigurationError} */
  constructor(request: Request, plan: Plan, logger: Logger, events: RoleEvents) {
    this.#request = request
    this.#plan = plan
    this.logger = logger
    this.events = events
    this.begun = this.beginning.promise
    this.current = plan.member === undefined ? new CopycatClient(plan.client) : new CopycatReplica(plan.member)
  }

  /** A local or temporary cluster has no fixed port, so this names the one that its member uses now. */
  get connection(): CopycatInstance['connection'] {
    const { members, transport } = this.#plan.client
    const { kind } = this.#request.placement
    if (kind === 'member' || kind === 'client') return { members, transport }

    const port = this.replica?.server.address.port ?? this.#plan.directory?.listening?.port
    return { members: [localMember(port)], transport }
  }

  /** Resolves, once the cluster is found, with the replica or client that handles the application's calls. */
  async open(): Promise<CopycatReplica | CopycatClient> {
    try {
      const member = await this.openMember()
      this.beginning.resolve()

      if (member.kind === 'locked') await checkDirectoryMember(this.#request, member.pid)
      if (member.kind !== 'opened') {
        const owner = await this.describeOwner(member)
        const advice = await this.checkOtherContainer()
        await this.openClient(owner, advice)
      }
    } catch (error) {
      throw explainOpeningError(this.openingFailure ?? error, this.#request)
    }

    this.hasOpened = true
    if (this.replica !== this.current) this.current.onFailure((failure) => this.events.onFailure(failure))
    return this.current
  }

  async health(): Promise<Health> {
    const { current, replica } = this
    const health = await current.health()

    const hasTakenOver = replica !== undefined && replica !== current
    return hasTakenOver && health.isReady ? replica.health() : health
  }

  /** @throws (rejects) as `CopycatInstance.joinToken`. */
  async joinToken(): Promise<string> {
    const { server } = this
    const plan = this.#plan
    const { kind } = this.#request.placement
    if (kind === 'local' || kind === 'temporary') throw noTokenWithoutAddress()

    return issueJoinToken(plan.secrets, async () => {
      if (server !== undefined) return { ...server.status, members: server.cluster.members }

      const { members, transport, clusterId } = plan.client
      await using admin = new AdminClient({ members, transport, ...(clusterId !== undefined && { clusterId }) })
      const results = await admin.reports()
      const reports = results.flatMap(({ report }) => report ?? [])
      if (reports.length === 0)
        throw new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', 'no member is responding. Start one to get a join token')

      return reports.reduce((newest, report) => (report.lastApplied > newest.lastApplied ? report : newest))
    })
  }

  /** @param options with the milliseconds for the work in progress. */
  async drain(options: { readonly timeout: number }): Promise<void> {
    const end = performance.now() + options.timeout
    const left = (): number => Math.max(0, end - performance.now())

    if (this.memberFile !== undefined) await this.memberFile.close()
    await this.current.drain({ ...options, timeout: left() })
    await this.standby?.stop()
    await this.replica?.drain({ timeout: Math.max(left(), 1_000) })
    await this.close()
  }

  async close(): Promise<void> {
    this.isClosing = true
    const stopped = this.standby?.stop()
    try {
      if (this.memberFile !== undefined) await this.memberFile.close()
      await this.current.close()
      await stopped
      await this.replica?.close()
    } finally {
      await this.#plan.transport.close()
    }
  }

  /** Opens the replica, if this process is a member and gets the directory lock. */
  private async openMember(): Promise<MemberOpening> {
    const replica = this.current
    if (!(replica instanceof CopycatReplica)) return { kind: 'not-a-member' }

    const { directory } = this.#plan
    const owner = await directory?.owner({ wait: false })
    if (owner !== undefined) return { kind: 'locked', pid: owner.pid }

    const progress = new OpeningProgress(this.#request, replica, (line) => this.events.announce(line))
    try {
      await replica.open(() => {
        this.server = replica.server
        this.beginning.resolve()
      })
    } catch (error) {
      this.server = undefined
      if (CopycatError.is(error, 'COPYCAT_STORAGE_MISMATCH')) await checkDirectoryMember(this.#request)
      if (!CopycatError.is(error, 'COPYCAT_STORAGE_LOCKED')) throw error

      // The check above cannot rule out that another process gets the lock first.
      const winner = error instanceof StorageLockedError ? error : await directory?.owner()
      return { kind: 'locked', pid: winner?.pid ?? 0 }
    } finally {
      progress.stop()
    }

    progress.announceRole()
    await this.adoptReplica(replica)
    return { kind: 'opened' }
  }

  /**
   * Names the process that runs the member, for the log line. Undefined if none is known.
   * @throws (rejects) {TransportError} if it is already certain that the local cluster will not answer.
   */
  private async describeOwner(opening: MemberOpening): Promise<string | undefined> {
    const { placement, options } = this.#request
    const { directory, member } = this.#plan
    const lastKnown = opening.kind === 'locked' ? `process ${opening.pid}` : undefined
    if (placement.kind !== 'local' || directory === undefined) return lastKnown

    // Without an owner, a standby starts the member itself, and a client that does not wait for its cluster can be patient.
    const needsOwner = member === undefined && options.waitForCluster !== false
    let owner: LockOwner | undefined = await directory.owner()
    if (owner === undefined) {
      if (!needsOwner) return lastKnown
      owner = await delay(takeoverDelay).then(() => directory.owner({ wait: false }))
    }

    const reason = unreachableReason(directory.path, owner)
    if (reason !== undefined) throw new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', reason)

    const { id, pid } = owner!
    const { listening } = directory
    return listening?.lock === id ? `process ${pid} (${listening.program})` : `process ${pid}`
  }

  /**
   * Warns if another container runs the only member at an address that this process can't reach. A platform that stops the old
   * container once the new one is ready would wait for ever.
   * @returns the advice in case the member doesn't answer. Undefined unless another container runs the only member.
   */
  private async checkOtherContainer(): Promise<string | undefined> {
    const { placement } = this.#request
    if (placement.kind !== 'member' || placement.members.length > 1) return undefined

    const owner = await this.#plan.directory?.owner()
    if (owner === undefined || owner.sharesLoopback) return undefined

    const { host } = placement.members[0]!
    const advice =
      `This process cannot reach the only member at ${host}, because another container or machine (${owner.host}) holds `
      + `${placement.dataDir}. When you deploy a single instance, stop the old container first`

    // At any other address, the member may well answer, as it does for a worker that shares a web server's volume.
    if (isLoopback(host)) this.logger.warn(advice)
    return advice
  }

  private async openClient(owner: string | undefined, advice: string | undefined): Promise<void> {
    const { logger } = this
    const request = this.#request
    const plan = this.#plan
    const mayWait = plan.member !== undefined || request.options.waitForCluster === false
    const { openTimeout = mayWait ? Infinity : clientOpenTimeout } = request.options
    this.events.announce(describePlace(request, owner))

    for (let left = openTimeout; ; left -= clientOpenTimeout) {
      if (this.isClosing) throw new ClosedError('Copycat was closed before it finished opening', { outcome: 'not-applied' })

      if (plan.member !== undefined) this.standby ??= this.startStandby(plan.member, plan.directory!)
      this.current = new CopycatClient({ ...plan.client, openTimeout: Math.min(left, clientOpenTimeout) })
      try {
        await this.current.open()
        return
      } catch (error) {
        if (!CopycatError.is(error, 'COPYCAT_TIMEOUT')) throw error

        const message = `no cluster was found: ${error.message}. ${advice ?? adviceForClient(request)}`
        if (left <= clientOpenTimeout) throw new TimeoutError(message, { outcome: 'not-applied', cause: error })
        logger.warn(message)
      }
    }
  }

  private startStandby(options: AnyReplicaOptions, directory: SharedDirectory): Standby {
    return new Standby(directory, this.logger, {
      isStarting: () => !this.hasOpened,
      open: (signal) => CopycatReplica.open({ ...options, signal }),
      onTakeover: (replica) => {
        this.logger.info(`took over the member in ${directory.path}`)
        void this.adoptReplica(replica)
      },
      onFailure: (error) => {
        this.openingFailure = error
        void this.current.close()
      },
    })
  }

  /** Takes charge of an open member: watches for its failure, and keeps the files in its directory up to date. */
  private async adoptReplica(replica: CopycatReplica): Promise<void> {
    const { directory } = this.#plan
    this.replica = replica
    this.server = replica.server
    const { memberFile, written } = directory === undefined ? {} : recordMember(this.#request, directory, replica, this.logger)
    this.memberFile = memberFile

    replica.onFailure((failure) => {
      // `onFailure` also fires if only the replica's own session has ended, which a standby does not use.
      if (replica === this.current || replica.server.state === 'failed') this.events.onFailure(failure)
    })
    await written
  }
}
