// @module-tag heavy
// The suite is tested against pipes in memory. They are imported by path, because their package depends on this one.
import { testTransport } from '../src/conformance/index.ts'
import { describe, it } from 'vitest'
import { pipeSetup } from '../../transport-stream/test/conformance/pipe-transport.ts'

describe('a transport of pipes', () => {
  testTransport({
    test: { describe, it },
    create: async () => pipeSetup(),
    unsupported: [{ capability: 'secrets', reason: 'StreamTransport checks them' }],
  })
})
