import { createServer } from 'node:net'
import type { AddressInfo } from 'node:net'
import { TestAuthority } from '@copycat-tooling/vitest-config/certificates'
import type { Secrets } from '@copycat/transport-stream'
import { describe, it } from 'vitest'
import { silentLogger } from '@copycat/utils'
import type { Transport } from '@copycat/transport'
import { testTransport } from '@copycat/transport/conformance'
import type { TransportSetup, WireAccess } from '@copycat/transport/conformance'
import { WebSocket } from 'ws'
import { WebSocketClient } from '../src/client/index.ts'
import type { StandardWebSocketClass } from '../src/client/standard-socket.ts'
import { WebSocketTransport } from '../src/index.ts'
import { webSocketAccess } from './wire-access.ts'

const logger = silentLogger

describe('WebSocketTransport', () => {
  testTransport({
    test: { describe, it },
    create: () => createSetup(new WebSocketTransport({ logger }), new WebSocketTransport({ logger }), webSocketAccess()),
  })
})

describe('WebSocketTransport with TLS', () => {
  const authority = new TestAuthority()
  const tls = { ...authority.issue('server'), ca: authority.ca }
  testTransport({
    test: { describe, it },
    create: () =>
      createSetup(new WebSocketTransport({ logger, tls }), new WebSocketTransport({ logger, tls }), webSocketAccess(tls)),
  })
})

describe('WebSocketClient with a standard WebSocket and a shared secret', () => {
  const secrets = { members: ['a secret of many bytes'] }
  testTransport({
    test: { describe, it },
    create: () => createSetup(new WebSocketTransport({ tls: false, logger, secrets }), createClient(secrets), webSocketAccess()),
    unsupported: [{ capability: 'cluster', reason: 'a browser cannot listen' }],
  })
})

function createClient(secrets: Secrets): Transport {
  return new WebSocketClient({ secure: false, logger, secrets, webSocket: WebSocket as unknown as StandardWebSocketClass })
}

async function createSetup(server: Transport, client: Transport, wire: WireAccess): Promise<TransportSetup> {
  const silent = createServer((socket) => socket.on('error', () => {}).resume())
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve))
  return {
    server,
    client,
    host: '127.0.0.1',
    wire,
    createTransport: (credentials) => new WebSocketTransport({ logger, tls: false, ...credentials }),
    unreachable: { host: '127.0.0.1', port: (silent.address() as AddressInfo).port },
    dispose: () => new Promise<void>((resolve) => silent.close(() => resolve())),
  }
}
