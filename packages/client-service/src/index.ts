/**
 * The server's side of the interaction with clients (chapter 6 of the Raft dissertation): sessions, commands that take effect
 * exactly once, queries, permissions and flow control. It reaches the rest of a server only through three interfaces.
 *
 * @packageDocumentation
 */
export type { Permission } from './auth/permissions.ts'
export { ClientService } from './client-service.ts'
