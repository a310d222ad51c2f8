import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { BullMQQueues } from '@copycat/bullmq/resource'
import { CopycatReplica } from '@copycat/replica'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'

/** A server on 127.0.0.1 that keeps its data in memory. */
export interface Server {
  readonly port: number
  stop(): Promise<unknown>
}

/** One member in this process. The tests run in another one, and reach it by TCP as they reach Redis. */
export async function startCopycat(): Promise<Server> {
  const port = await freePort()
  const replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: '127.0.0.1', port }],
    transport: new TcpTransport(),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [BullMQQueues],
    logger: { error: console.error },
  })
  return { port, stop: () => replica.close() }
}

/** Some of BullMQ's tests know only the default port. @returns undefined if Redis is not installed. */
export async function startRedis(): Promise<Server | undefined> {
  const port = 6379
  const child = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''])
  const isInstalled = await new Promise<boolean>((resolve, reject) => {
    child.on('error', () => resolve(false))
    child.on('exit', () => reject(new Error(`redis-server has not started. Is the port ${port} in use?`)))
    child.stdout.on('data', (text: Buffer) => {
      if (text.includes('Ready to accept connections')) resolve(true)
    })
  })

  const stop = (): Promise<unknown> => {
    child.kill()
    return once(child, 'exit')
  }

  return isInstalled ? { port, stop } : undefined
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}
