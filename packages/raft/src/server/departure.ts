import { type DrainingClients, reconnectGrace } from '@copycat/client-service'
import { decodeResponse } from '@copycat/protocol/wire'
import type { Incarnation } from '@copycat/raft-types'
import { type Context, CopycatError, type Logger, type MemberId } from '@copycat/utils'
import { endsWithin } from '../base/ends-within.ts'
import type { Peers } from '../peers/peers.ts'
import { decodeDrainStatus, type DrainStatus, encodeDrainStatus } from '../wire/drain-status.ts'
import { ServerMessageType } from '../wire/server-message-type.ts'

/** Milliseconds that a round of questions waits for a member that does not answer. */
const answerTimeout = 500

/** Milliseconds between two rounds. */
const roundInterval = 20

/** Milliseconds by which the signals of members that are stopped together may differ. */
const signalSpread = 500

/** What a {@link Departure} needs of its server. */
export interface DeparturePorts {
  readonly context: Context
  readonly logger: Logger
  readonly clients: DrainingClients
  /** Undefined unless the server is running. */
  readonly peers: () => Peers | undefined
}

/**
 * Decides when a draining member may close. A voter stays while a client drains anywhere in the cluster, unless the voters that
 * are not leaving form a majority. It says that it is leaving before it asks, so two voters never count on each other.
 */
export class Departure {
  /** Whether this member's own client may have work. */
  isBusy: () => boolean = () => false
  private readonly ports: DeparturePorts
  private isLeaving = false
  private readonly stopping = Promise.withResolvers<void>()
  /** The latest status of each member, with its monotonic time. It outlasts the member, whose clients then look for another. */
  private readonly heard = new Map<Incarnation, DrainStatus & { readonly at: number }>()

  constructor(ports: DeparturePorts) {
    this.ports = ports
  }

  /** Whether the connected voters are all leaving too, and no client keeps them. A leadership transfer would only time out. */
  get isClusterStopping(): boolean {
    const peers = this.ports.peers()
    if (peers === undefined || this.isAnyClientDraining) return false

    const others = peers.voters.filter(({ id }) => id !== peers.own.id)
    const isLeaving = (id: MemberId): boolean => this.recent(peers.incarnationOf(id))?.isLeaving === true
    return others.some(({ id }) => isLeaving(id)) && others.every(({ id }) => isLeaving(id) || !peers.isConnected(id))
  }

  /** Resolves when this member is leaving, and {@link isClusterStopping} has become true. */
  get clusterStopping(): Promise<void> {
    return this.stopping.promise
  }

  /** Takes the status of another member, and returns this one's. */
  exchange(from: Incarnation, bytes: Uint8Array): Uint8Array {
    this.record(from, bytes)
    return this.status
  }

  /** Resolves when this member may close, after `timeout` milliseconds, or soon after the signal has fired. */
  async stayWhileNeeded(timeout: number, signal: AbortSignal | undefined): Promise<void> {
    const { context, logger } = this.ports
    const start = context.monotonic()
    const end = start + timeout
    this.isLeaving = true

    for (let round = 0; context.monotonic() < end && signal?.aborted !== true; round += 1) {
      const peers = this.ports.peers()
      if (peers === undefined || (await this.isDispensable(peers, end))) return
      if (!this.isAnyClientDraining && !(context.monotonic() < start + signalSpread && this.isAnyMemberBusy)) return

      if (round === 0 && this.isAnyClientDraining)
        logger.info('staying while clients drain, because they need this member for a majority')
      await new Promise<void>((resolve) => context.timer(Math.min(context.monotonic() + roundInterval, end), resolve))
    }
  }

  private get status(): Uint8Array {
    return encodeDrainStatus({ isLeaving: this.isLeaving, hasWork: this.ports.clients.areWorking, isBusy: this.isBusy() })
  }

  private get isAnyClientDraining(): boolean {
    return this.ports.clients.areWorking || this.heard.keys().some((server) => this.recent(server)?.hasWork === true)
  }

  /** Whether a member has work and is not leaving. If all are being stopped, its signal may still be on its way. */
  private get isAnyMemberBusy(): boolean {
    return this.heard.keys().some((server) => this.recent(server)?.isBusy === true && !this.recent(server)!.isLeaving)
  }

  /** Exchanges the status with all connected members. Resolves with whether the cluster has a majority without this one. */
  private async isDispensable(peers: Peers, end: number): Promise<boolean> {
    const { context } = this.ports
    const voters = new Set(peers.voters.map(({ id }) => id))
    const others = peers.all.filter(({ id }) => id !== peers.own.id && peers.isConnected(id))
    let staying = 0
    const hasMajority = (): boolean => !voters.has(peers.own.id) || 2 * staying > voters.size

    const { promise: decided, resolve: decide } = Promise.withResolvers<void>()
    const answers = others.map(async ({ id }) => {
      if ((await this.isStaying(peers, id)) && voters.has(id)) staying += 1
      if (hasMajority()) decide()
    })

    await endsWithin(context, Math.min(answerTimeout, end - context.monotonic()), Promise.race([decided, Promise.all(answers)]))
    return hasMajority()
  }

  private async isStaying(peers: Peers, member: MemberId): Promise<boolean> {
    const server = peers.incarnationOf(member)!
    try {
      const answer = await peers.request(member, ServerMessageType.drainStatus, [this.status])
      return !this.record(server, decodeResponse(answer)).isLeaving
    } catch (error) {
      // A member of release 0.12.0 doesn't know the message. It can't say that it is leaving, so it counts while it is there.
      return CopycatError.is(error, 'COPYCAT_TRANSPORT_REMOTE_FAILURE') && error.outcome === 'not-applied'
    }
  }

  private record(server: Incarnation, bytes: Uint8Array): DrainStatus {
    const status = decodeDrainStatus(bytes)
    this.heard.set(server, { ...status, at: this.ports.context.monotonic() })
    if (this.isLeaving && this.isClusterStopping) this.stopping.resolve()
    return status
  }

  private recent(server: Incarnation | undefined): DrainStatus | undefined {
    const status = server === undefined ? undefined : this.heard.get(server)
    return status !== undefined && this.ports.context.monotonic() < status.at + reconnectGrace ? status : undefined
  }
}
