import { describe, it } from 'node:test'
import { testTransport } from '@copycat/transport/conformance'
import UnixTransport from './index.ts'

const secrets = { members: ['a secret for these tests'] }
// The suite provokes warnings on purpose.
const logger = { warn: (): void => {} }

testTransport({
  test: { describe, it },
  create: async () => ({
    server: new UnixTransport({ secrets, logger }),
    client: new UnixTransport({ secrets, logger }),
    createTransport: (options) => new UnixTransport({ ...options, logger }),
    host: 'localhost',
    dispose: async () => {},
  }),
  unsupported: [
    { capability: 'unreachable', reason: 'connecting to a socket file never hangs' },
    { capability: 'wire', reason: 'StreamTransport does the framing' },
  ],
})
