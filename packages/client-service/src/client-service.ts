import { ForbiddenError, NotLeaderError, ProtocolError } from '@copycat/protocol'
import {
  decodeKeepAliveRequest,
  decodeRegisterResponse,
  decodeResponse,
  encodeFailure,
  encodeOk,
  encodeRegisterResponse,
  isOk,
  MessageType,
  type RegisterResponse,
  requestSession,
  resultsAppliedIndex,
} from '@copycat/protocol/wire'
import { withAddress } from './sessions/registration.ts'
import { type Connection, retainBytes, type PeerIdentity, type Respond } from '@copycat/transport'
import { type ClientUsage, joinBytes, type LogIndex, type SessionId } from '@copycat/utils'
import { type CalledFrame, type Caller, type PermissionOptions, Permissions } from './auth/permissions.ts'
import { ClientRequests, type RequestOptions, type ServedMember } from './client-requests.ts'
import { ClientTraffic, type TrafficOptions } from './flow-control/client-traffic.ts'
import { clientUsages } from './flow-control/client-usage.ts'
import { guarded } from './flow-control/guarded.ts'
import type { Alarm } from './interfaces/alarm.ts'
import type { ClientRequest } from './interfaces/leader-link.ts'
import type { SeenIndex } from './queries/follower-reads.ts'
import { DrainingClients } from './sessions/draining-clients.ts'
import type { EventFilter } from './sessions/event-delivery.ts'

/** The message types of clients, each with the name under which the leader serves it. */
export const clientRequestTypes: readonly (readonly [number, ClientRequest])[] = [
  [MessageType.register, 'register'],
  [MessageType.keepAlive, 'keepAlive'],
  [MessageType.unregister, 'unregister'],
  [MessageType.commands, 'commands'],
  [MessageType.queries, 'queries'],
]

/** Options of a {@link ClientService}. `RaftServerOptions` of `@copycat/raft` documents them. */
export type ClientServiceOptions = RequestOptions & TrafficOptions & PermissionOptions

/** A connection that a {@link ClientService} serves. */
export interface AcceptedClient {
  readonly caller: Caller
  /** The client's address, for display. */
  readonly address: string
  /** Must be called when the connection has closed. */
  closed(): void
}

/** The client at the other end of a connection. */
interface Client {
  readonly connection: Connection
  readonly address: string
  readonly seen: SeenIndex
  readonly caller: Caller
  readonly filter: EventFilter | undefined
}

/**
 * Serves the clients that are connected to one server. The leader serves their requests. Another member forwards them to the
 * leader, as the same bytes and only once, except for queries that it can answer itself.
 *
 * A server accepts connections before it has recovered its log. Until {@link attach}, every request gets `NotLeaderError`.
 */
export class ClientService {
  readonly drainingClients: DrainingClients
  private readonly options: ClientServiceOptions
  private readonly permissions: Permissions
  private readonly traffic: ClientTraffic
  private attached: ClientRequests | undefined

  constructor(options: ClientServiceOptions) {
    this.options = options
    this.drainingClients = new DrainingClients(options.context)
    this.permissions = new Permissions(options)
    this.traffic = new ClientTraffic(
      options,
      (account) => this.attached?.member.state.sessions.accounts.limitsOf(account).maxOperationsPerSecond,
    )
  }

  /** The usage and the limits of each client, for operators. The busiest come first. */
  get usage(): readonly ClientUsage[] {
    return this.attached === undefined ? [] : clientUsages(this.attached.member.state.sessions, this.traffic)
  }

  /** Alarms for the clients that were recently refused because they have too many unanswered requests. */
  problems(): readonly Alarm[] {
    return this.traffic.alarms
  }

  /**
   * Starts to serve from the state and the log of a member.
   * @returns the object that the member must notify of its events.
   */
  attach(member: ServedMember): ClientRequests {
    this.attached = new ClientRequests(member, this.options)
    return this.attached
  }

  /** Called when the member drops its state and log to rejoin. Close the connections first: their session bindings are lost. */
  detach(): void {
    this.attached = undefined
  }

  /**
   * Registers the handlers for the messages of clients on a connection.
   * @param identity who has opened it.
   */
  accept(connection: Connection, identity: PeerIdentity): AcceptedClient {
    const caller = this.permissions.of(identity, connection.remoteAddress)
    const traffic = this.traffic.connect(caller.account, caller.isNamed)
    // In-process transports give a description, not an address, as `remoteAddress`. Show the member's id instead.
    const address = connection.remoteAddress.includes(' ') ? `member ${this.options.memberId}` : connection.remoteAddress
    const client: Client = { connection, address, seen: { index: 0 }, caller, filter: this.filterFor(caller) }

    for (const [type, request] of clientRequestTypes) {
      const serve = guarded((bytes, respond) => this.serve(client, type, request, bytes, respond))
      const serveLimited = guarded((bytes, respond) => traffic.serve(request, bytes, respond, serve))
      connection.handle(type, (bytes, respond) => {
        const observed = respond && this.attached?.member.observe(respond)
        serveLimited(bytes, observed ?? respond)
      })
    }

    connection.handle(MessageType.draining, (_bytes, respond) => {
      if (respond === undefined) this.drainingClients.announced(connection)
      else respond(encodeFailure(new ProtocolError('a drain is announced by a message, not by a request')))
    })

    const closed = (): void => {
      this.drainingClients.left(connection)
      traffic.close()
      this.attached?.delivery.closed(connection)
      this.attached?.revisionNotices.closed(connection)
    }
    return { caller, address, closed }
  }

  /**
   * Splits a request that another member has forwarded into its original caller and its frame.
   * @throws {RangeError} when it is malformed.
   */
  readForwarded(bytes: Uint8Array): CalledFrame {
    return this.permissions.readCaller(bytes)
  }

  private filterFor(caller: Caller): EventFilter | undefined {
    const mayRead = (path: string): boolean => caller.mayRead(path)
    return mayRead('') ? undefined : (event) => this.attached?.member.state.visibleEvent(event, mayRead)
  }

  private serve(client: Client, type: number, request: ClientRequest, sent: Uint8Array, respond: Respond): void {
    const { attached } = this
    if (attached === undefined) throw new NotLeaderError(undefined)

    const { seen, caller } = client
    const reply = request === 'unregister' ? this.noteUnregistration(client.connection, respond) : respond
    const answer = bindingFor(attached, client, request, sent, reply)
    const bytes = request === 'register' ? withAddress(client.address, sent) : sent
    if (attached.member.leader.serveAsLeader(request, bytes, answer, caller)) return

    const forwardFrame = (frame: Uint8Array): void => forward(attached, client, type, frame, answer)
    if (request === 'queries') attached.followerReads.serve(bytes, { respond: answer, seen, caller, forwardFrame })
    else forwardFrame(bytes)
  }

  /** @returns the function to respond with. */
  private noteUnregistration(connection: Connection, respond: Respond): Respond {
    this.drainingClients.finished(connection)
    return (parts) => {
      this.drainingClients.left(connection)
      respond(parts)
    }
  }
}

/**
 * Binds a session to a connection, or checks that binding.
 *
 * A session's requests and events use one connection: that on which it was registered, or on which its last binding keep-alive
 * arrived. The server at the other end records the binding once the leader has accepted the session's key, whether it leads
 * itself or forwards the request.
 * @returns the function to respond with.
 * @throws {ForbiddenError} if the session is not bound to this connection.
 */
function bindingFor(
  requests: ClientRequests,
  { connection, filter }: Client,
  request: ClientRequest,
  bytes: Uint8Array,
  respond: Respond,
): Respond {
  const bind = (session: SessionId, binding: number, eventIndex: LogIndex): void => {
    requests.revisionNotices.add(connection)
    requests.delivery.bind(session, binding, eventIndex, connection, filter)
  }

  if (request === 'keepAlive') {
    const { session, binding, eventIndex } = decodeKeepAliveRequest(bytes)
    if (binding === 0) return respond

    return (parts) => {
      if (isOk(parts)) bind(session, binding, eventIndex)
      respond(parts)
    }
  }

  if (request !== 'register') {
    checkIsBound(requests, requestSession(bytes), connection)
    return respond
  }

  return (parts) => {
    const registered = registrationIn(parts)
    if (registered === undefined) return respond(parts)

    requests.revisionNotices.learn(registered.revision ?? 1)
    bind(registered.session, 1, 0)
    respond(encodeOk(encodeRegisterResponse({ ...registered, revision: undefined })))
  }
}

/**
 * Checks that the connection has presented the key of the session. A request for a session that has ended passes: it can do no
 * harm, and its answer tells the client why the session ended.
 */
function checkIsBound({ delivery, member: { state } }: ClientRequests, session: SessionId, connection: Connection): void {
  if (delivery.isBoundTo(session, connection)) return
  // While a snapshot is installed, all sessions look ended, so the next check would let anybody use any session.
  if (state.isInstalling) throw new NotLeaderError(undefined)
  if (session <= state.lastApplied && state.sessions.get(session) === undefined) return

  throw new ForbiddenError(`session ${session} is not attached to this connection`)
}

/** Decodes the response to a registration. Returns undefined if the registration failed. */
function registrationIn(parts: readonly Uint8Array[]): RegisterResponse | undefined {
  try {
    return decodeRegisterResponse(decodeResponse(joinBytes(parts)))
  } catch {
    return undefined
  }
}

/** Forwards a request to the leader, and records the applied index of the response, so that later reads are not older. */
function forward(
  { member, followerReads }: ClientRequests,
  client: Client,
  type: number,
  bytes: Uint8Array,
  respond: Respond,
): void {
  const { caller, seen } = client
  const kept = retainBytes(bytes)
  member.leader.forward(type, [caller.prefix, kept], respond, (response) => {
    if (type === MessageType.queries) return followerReads.answered(kept, response, client)
    if (type === MessageType.commands) seen.index = Math.max(seen.index, resultsAppliedIndex(response))
    return [response]
  })
}
