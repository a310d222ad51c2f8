/**
 * The interface between Copycat and its transports: an ordered channel for messages between two processes.
 * `@copycat/transport-stream` has the framing of messages. `@copycat/transport/conformance` has the test suite that every
 * implementation must pass.
 *
 * @example
 * const server = await transport.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
 *   connection.handle(1, (bytes, respond) => respond?.([bytes.slice()]))
 * })
 * const connection = await transport.connect(server.address)
 * const answer = await connection.request(1, [new Uint8Array([7])], { timeout: 1000 })
 *
 * @packageDocumentation
 */
export { accountOf } from './account.ts'
export { TransportError } from './errors.ts'
export { retainBytes } from './retain-bytes.ts'
export type {
  Address,
  CloseReason,
  ConnectOptions,
  Connection,
  TransportServerOptions,
  MessageHandler,
  Parts,
  PeerIdentity,
  ReachedLimit,
  RequestOptions,
  Respond,
  Transport,
  TransportOptions,
  TransportServer,
} from './transport.ts'
