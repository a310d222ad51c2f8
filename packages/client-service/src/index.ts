/**
 * The server's side of the interaction with clients (chapter 6 of the Raft dissertation): sessions, commands that take effect
 * exactly once, queries, permissions and flow control. It reaches the rest of a server only through three interfaces.
 *
 * This package is a building block and not for applications. These exports can change in any release.
 *
 * @packageDocumentation
 */

// The service, and the object through which a server reports roles and applied entries to it.
export { ClientRequests } from './client-requests.ts'
export { clientRequestTypes, ClientService } from './client-service.ts'
export { guarded } from './flow-control/guarded.ts'
export type { QueriesAnswered } from './queries/query-runner.ts'

// What a server provides to the service.
export type { Alarm } from './interfaces/alarm.ts'
export type { ClientRequest, LeaderLink, RequestHandler, ServiceRequest } from './interfaces/leader-link.ts'
export type { GrowthCheck, WriteGate } from './interfaces/write-gate.ts'

// Who is calling, and what they may do.
export { Caller, checkPermissions, deniedChannel, memberCaller } from './auth/permissions.ts'
export type { CalledFrame, DeniedEvent, Permission } from './auth/permissions.ts'

// Requests that one member sends to another on behalf of a client or an operator.
export { decodeReadIndexRequest, encodeReadIndex } from './queries/read-index.ts'
export type { SessionListRequest } from './sessions/session-list.ts'
export { LeaderCalls } from './leader-calls.ts'
export { type DrainingClients, reconnectGrace } from './sessions/draining-clients.ts'
