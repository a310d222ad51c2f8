import {
  type CalledFrame,
  type Caller,
  clientRequestTypes,
  type ClientService,
  decodeReadIndexRequest,
  encodeReadIndex,
  guarded,
  memberCaller,
} from '@copycat/client-service'
import type { RaftMessage } from '@copycat/consensus'
import { NotLeaderError, ProtocolError } from '@copycat/protocol'
import { encodeFailure, encodeOk } from '@copycat/protocol/wire'
import { type Connection, retainBytes, type Respond } from '@copycat/transport'
import type { Context, Logger, Term } from '@copycat/utils'
import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { MemberRequest } from '../admin/admin-target.ts'
import type { LeaderRequest } from '../base/feature.ts'
import { forwardToLeader } from '../peers/forward-to-leader.ts'
import { decodeRaftMessage } from '../wire/raft-message.ts'
import { forwardedOffset, leaderRequestTypes, notificationTypes, ServerMessageType } from '../wire/server-message-type.ts'
import type { Departure } from './departure.ts'
import type { RaftNode } from './raft-node.ts'
import type { ServerPhase } from './server-phase.ts'

/** Requests that a member sends directly to the leader, and that are never forwarded. */
const memberRequests: readonly MemberRequest[] = ['readIndex', 'sessionList', 'endSession']

/**
 * When a follower sends one of these requests, its clients read, and would have to wait if it lagged behind. The leader then
 * sends it each new commit index at once. Commands don't need that, because the leader answers them and announces their events.
 */
const clientWaitingRequests: ReadonlySet<LeaderRequest> = new Set<LeaderRequest>(['queries', 'readIndex'])

/** Messages whose bytes go to the disk after their handler has returned. */
const storedTypes: ReadonlySet<number> = new Set([
  ServerMessageType.appendEntriesRequest,
  ServerMessageType.installSnapshotRequest,
])

/** The message types that other servers send to this server's core. */
const raftTypes: readonly number[] = Object.values(ServerMessageType).filter(
  (type) =>
    type !== ServerMessageType.hello
    && type !== ServerMessageType.drainStatus
    && !notificationTypes.has(type)
    && !leaderRequestTypes.has(type),
)

/** The most by which another server's term may exceed this server's. A hundred years of elections would not get this far. */
const maxTermsAhead = 2 ** 36

/**
 * Serves the messages that only a member may send. Raft messages are ignored until the connection has completed its handshake
 * (hello).
 */
export class PeerInbound {
  private readonly phase: () => ServerPhase
  private readonly clients: ClientService
  private readonly departure: Departure
  private readonly context: Pick<Context, 'checksum'>
  private readonly logger: Pick<Logger, 'warn'>

  constructor(
    phase: () => ServerPhase,
    clients: ClientService,
    departure: Departure,
    context: Pick<Context, 'checksum'>,
    logger: Pick<Logger, 'warn'>,
  ) {
    this.phase = phase
    this.clients = clients
    this.departure = departure
    this.context = context
    this.logger = logger
  }

  /** Registers the handlers on a connection that has authenticated as a member. */
  accept(connection: Connection, caller: Caller): void {
    const forwarded = (bytes: Uint8Array): CalledFrame => this.clients.readForwarded(bytes)
    const ofMember = (frame: Uint8Array): CalledFrame => ({ caller: memberCaller, frame })
    for (const [type, request] of clientRequestTypes) this.serveRequest(connection, type + forwardedOffset, request, forwarded)
    for (const request of memberRequests) this.serveRequest(connection, ServerMessageType[request], request, ofMember)

    this.serveCore(connection)
    connection.onProgress?.((messageBytes = Infinity) => this.reportProgress(connection, messageBytes))

    connection.handle(
      ServerMessageType.membership,
      guarded((bytes, respond) => this.serveMembership(connection, caller, bytes, respond)),
    )
    this.serveRequest(connection, ServerMessageType.membership + forwardedOffset, 'membership', forwarded)

    connection.handle(
      ServerMessageType.drainStatus,
      guarded((bytes, respond) => this.serveDrainStatus(connection, bytes, respond)),
    )
  }

  private serveDrainStatus(connection: Connection, bytes: Uint8Array, respond: Respond): void {
    const phase = this.phase()
    const server = phase.kind === 'running' ? phase.peers.serverOf(connection) : undefined
    if (server === undefined) throw new ProtocolError('only running members may exchange their drain status')

    respond(encodeOk(this.departure.exchange(server, bytes)))
  }

  /** Serves a request from another server if this one leads. It is never forwarded again, so it cannot travel in a circle. */
  private serveRequest(
    connection: Connection,
    type: number,
    request: LeaderRequest,
    read: (bytes: Uint8Array) => CalledFrame,
  ): void {
    connection.handle(
      type,
      guarded((bytes, respond) => {
        const { caller, frame } = read(bytes)
        const phase = this.phase()
        if (phase.kind !== 'running') throw new NotLeaderError(undefined)

        const { node, peers } = phase
        const isAnswered = request === 'readIndex' && answerWithoutRound(node, peers.serverOf(connection), frame, respond)
        const isServed = isAnswered || node.leadership.serve(request, frame, respond, caller)
        if (!isServed) respond(encodeFailure(new NotLeaderError(peers.leader)))
        else if (clientWaitingRequests.has(request)) node.noteClientWaiting(peers.serverOf(connection))
      }),
    )
  }

  /** Serves a membership request, or forwards it once to the leader: a joining server may not know who leads. */
  private serveMembership(connection: Connection, caller: Caller, bytes: Uint8Array, respond: Respond): void {
    const phase = this.phase()
    if (phase.kind === 'recovering' || phase.peers.serverOf(connection) === undefined)
      throw new ProtocolError('only a server may ask for this')
    if (phase.kind === 'running' && phase.node.leadership.serve('membership', bytes, respond, caller)) return

    const parts = [caller.prefix, retainBytes(bytes)]
    forwardToLeader(phase.peers, ServerMessageType.membership, parts, respond, (response) => [response])
  }

  private reportProgress(connection: Connection, messageBytes: number): void {
    const phase = this.phase()
    if (phase.kind !== 'running') return

    const server = phase.peers.serverOf(connection)
    if (server !== undefined) phase.node.receivePart(server, messageBytes)
  }

  private serveCore(connection: Connection): void {
    connection.handle(ServerMessageType.hello, (bytes, respond) => {
      if (respond === undefined) return

      const phase = this.phase()
      if (phase.kind === 'recovering') {
        // This server is still recovering its log. It closes the connection rather than keep the member waiting for an answer,
        // and dials the member itself when it is ready.
        cover('inbound.hello-too-early')
        connection.close()
      } else phase.peers.acceptHandshake(connection, bytes, respond)
    })

    for (const type of [...raftTypes, ...notificationTypes]) {
      connection.handle(type, (bytes) => {
        const phase = this.phase()
        if (phase.kind !== 'running') return

        const { node, peers } = phase
        const server = peers.serverOf(connection)
        if (server === undefined) return

        try {
          if (notificationTypes.has(type)) node.handleNotification(server, type, bytes)
          else node.receive(server, this.decode(type, bytes, node.core.currentTerm), bytes)
        } catch (error) {
          this.logger.warn(`${connection.remoteAddress} sent a malformed message: ${String(error)}`)
          connection.close()
        }
      })
    }
  }

  /**
   * Decodes a message for the core. The transport may reuse its buffer, so bytes that go to the disk later are retained first.
   * @throws {ProtocolError} also for an absurdly high term: a server that adopted it could run out of term numbers.
   */
  private decode(type: number, bytes: Uint8Array, currentTerm: Term): RaftMessage {
    const kept = storedTypes.has(type) ? retainBytes(bytes) : bytes
    const message = decodeRaftMessage(type, kept, (body) => this.context.checksum(body))
    if (message.term > currentTerm + maxTermsAhead) throw new ProtocolError(`term ${message.term} is out of range`)
    return message
  }
}

/**
 * Responds with a read index at once if the follower's request itself proves a quorum, as with three voters.
 * @returns whether it has responded.
 */
function answerWithoutRound(node: RaftNode, follower: Incarnation | undefined, request: Uint8Array, respond: Respond): boolean {
  const term = decodeReadIndexRequest(request)
  if (follower === undefined || term === undefined) return false

  const index = node.core.readIndexFor(follower, term)
  if (index === undefined) return false

  cover('inbound.read-index-without-round')
  respond(encodeOk(encodeReadIndex(index)))
  return true
}
