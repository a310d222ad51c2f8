// #region suite
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { describe, it } from 'node:test'
import { testTransport } from '@copycat/transport/conformance'
import { UnixTransport } from './unix-transport.ts'

testTransport({
  test: { describe, it },
  create: async () => {
    const host = mkdtempSync(`${tmpdir()}/unix-`)
    const dispose = async (): Promise<void> => rmSync(host, { recursive: true })
    return { server: new UnixTransport(), client: new UnixTransport(), host, dispose }
  },
  unsupported: [
    { capability: 'unreachable', reason: 'connecting to a socket file never hangs' },
    { capability: 'wire', reason: 'StreamTransport does the framing' },
  ],
})
// #endregion suite
