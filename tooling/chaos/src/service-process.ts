// A small service as users write it. Its tests bundle and minify it. The argument says what stands in the way of its end.
import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import * as all from '@copycat/all'
import { HaltError } from '@copycat/state-machine/runtime'

class Halt extends all.Command<void> {
  static readonly operation = 'halt'
}

class BrakeMachine extends all.StateMachine {
  readonly state = null

  configure(executor: all.Executor): void {
    executor.register(Halt, () => {
      throw new HaltError('the brake was pulled')
    })
  }
}

class Brake extends all.Resource {
  static readonly type = 'brake'

  static stateMachine(): BrakeMachine {
    return new BrakeMachine()
  }

  pull(): Promise<void> {
    return this.submit(new Halt())
  }
}

async function serve(unavailableReason: string | undefined, tls: string | undefined): Promise<void> {
  const replica = new all.CopycatReplica({
    memberId: 1,
    members: [{ id: 1, host: '127.0.0.1', port: 0 }],
    transport: new all.TcpTransport(),
    storage: new all.Storage({ level: 'MEMORY' }),
    resources: [all.DistributedMap, Brake],
    recovery: 'close',
    logger: {},
  })

  const server = tls === undefined ? createServer() : createSecureServer(JSON.parse(tls) as object)
  server.keepAliveTimeout = 600_000
  server.listen(0, '127.0.0.1')

  const before = (): Promise<unknown> => new Promise((closed) => unavailableReason === 'before' || server.close(closed))
  all.drainOnSignals(replica, {
    before,
    beforeTimeout: unavailableReason === 'before' ? 100 : 600_000,
    exit: unavailableReason !== 'kept',
  })
  await replica.open()

  const map = await replica.create('/map', all.DistributedMap<string, number>)
  server.on('request', (_request, response) => {
    response.flushHeaders()
    process.once('SIGTERM', () => setTimeout(() => void map.size().then((size) => response.end(`size ${size}`)), 600))
  })
  if (unavailableReason === 'timer' || unavailableReason === 'kept') setInterval(() => console.log('tick'), 100)
  if (unavailableReason === 'channel') process.on('message', () => {})

  const errorName = await map.set('a', 1, { ttl: -1 }).catch((error: Error) => error.name)
  const renamed = Object.entries(all).filter(([name, type]) => name.endsWith('Error') && (type as { name: string }).name !== name)
  process.send!({ port: (server.address() as AddressInfo).port, errorName, renamed: renamed.map(([name]) => name) })

  if (unavailableReason === 'failure') {
    const brake = await replica.create('/brake', Brake)
    await brake.pull().catch(() => undefined)
  }
  if (unavailableReason === 'expiry') await replica.server.cluster.endSession(replica.session.id)
}

void serve(process.argv[2], process.argv[3])
