export { WebSocketTransport as default } from '@copycat/transport-ws'
