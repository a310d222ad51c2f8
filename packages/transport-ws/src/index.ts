/**
 * Copycat's transport over WebSocket, with servers and clients for Node.js. Browsers load `@copycat/transport-ws/client`.
 *
 * This module is experimental, except for the names that stable modules re-export or use in their signatures.
 *
 * @example
 * const transport = new WebSocketTransport({ origins: ['https://app.example'] })
 * const server = await transport.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
 *   connection.handle(1, (bytes, respond) => respond?.([bytes.slice()]))
 * })
 *
 * @packageDocumentation
 */
export type { WebSocketTransportOptions } from './options.ts'
export { WebSocketTransport } from './web-socket-transport.ts'
