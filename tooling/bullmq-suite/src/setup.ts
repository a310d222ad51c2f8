// Runs before each of BullMQ's test files, in the checkout's vitest. There, `bullmq` names the source in the checkout.
import { EventEmitter } from 'node:events'
import path from 'node:path'
import { createBackend } from '@copycat/bullmq'
import { CopycatClient } from '@copycat/core'
import { TcpTransport } from '@copycat/transport-tcp'
import { setDefaultBackendFactory } from 'bullmq'
import { afterAll } from 'vitest'

/** The tests pass a client of Redis to each queue, and close it. This one connects to nothing. */
class UnusedConnection extends EventEmitter {
  readonly options = {}
  connect(): void {}
  disconnect(): void {}
  quit(): void {}
  duplicate(): this {
    return this
  }
}

const connections = (await import(path.resolve('tests/utils/connection-factory.ts'))) as {
  setConnectionFactory(factory: () => unknown): void
}
connections.setConnectionFactory(() => new UnusedConnection())

// The tests skip what needs Redis in a child process only for this backend.
process.env['BULLMQ_TEST_BACKEND'] = 'postgres'

const members = [`127.0.0.1:${process.env['COPYCAT_SUITE_PORT']}`]
const client = await CopycatClient.open({ members, transport: new TcpTransport(), sessionTimeout: 60_000, logger: {} })
setDefaultBackendFactory(createBackend(client))

afterAll(() => client.close())
