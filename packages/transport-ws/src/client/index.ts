/**
 * The part of the WebSocket transport that browsers can load.
 *
 * @example
 * const transport = new WebSocketClient({ secure: location.protocol === 'https:' })
 * const copycat = await CopycatClient.open({ members: ['copycat.example:5002'], transport })
 *
 * @packageDocumentation
 */
export { WebSocketClient } from './web-socket-client.ts'
export type { WebSocketClientOptions } from './web-socket-client.ts'
