import { WebSocketTransport, type WebSocketTransportOptions } from '@copycat/transport-ws'

export default function webSockets(settings: WebSocketTransportOptions): WebSocketTransport {
  return new WebSocketTransport({ tls: false, ...settings })
}
