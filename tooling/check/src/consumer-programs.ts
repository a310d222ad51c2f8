/**
 * Uses what differs most between module systems: errors by class, a replica whose server runs in a worker thread, and the
 * library that a listener with a secret loads for its certificate.
 */
export const everyFeature = `
import { CopycatClient, CopycatError, CopycatReplica, DistributedMap, Storage, TcpTransport, TimeoutError } from '@copycat/all'
import { defineResource, Query, type ResultOf, table } from '@copycat/all'

const members = [{ id: 1, host: '127.0.0.1', port: 0 }]
const secrets = { members: ['the secret of the members'] }
const failures: unknown[] = []
const ignore = (): void => {}
const fail = (...line: unknown[]): void => { failures.push(line) }
const logger = { trace: ignore, debug: ignore, info: ignore, warn: ignore, error: fail }

class Find extends Query<string | undefined> {}
// @ts-expect-error the result may be undefined, also without exactOptionalPropertyTypes
void ((result: ResultOf<Find>): string => result)

const Names = defineResource({
  name: 'names',
  state: { names: table<string>() },
  commands: { keep: (c, name: string) => c.state.names.set('last', name) },
  queries: { last: (c) => c.state.names.get('last') },
})

/** The whole path of an operation, and what a wrong call gives. */
async function usePlainReplica(): Promise<void> {
  const replica = await CopycatReplica.open({
    memberId: 1,
    members,
    transport: new TcpTransport({ secrets }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedMap, Names],
    logger,
  })
  const map = await replica.create('/users', DistributedMap<string, string>)
  await map.set('ada', 'Ada Lovelace')
  // @ts-expect-error a number is no string: types that resolve to any would accept it
  void ((): unknown => map.set('ada', 42))
  const value: string | undefined = await map.get('ada')
  const error: unknown = await map.get('ada', { consistency: 'WRONG' as never }).catch((reason: unknown) => reason)
  const names = await replica.create('/names', Names)
  await names.keep('Ada')
  // @ts-expect-error the result may be undefined
  const last: string = await names.last()
  await replica.close()
  if (last !== 'Ada') throw new Error('last gave ' + last)
  if (value !== 'Ada Lovelace') throw new Error('get gave ' + value)
  if (!(error instanceof CopycatError) || error instanceof TimeoutError) throw new Error('wrong class: ' + error)
}

async function useThreads(): Promise<void> {
  const replica = await CopycatReplica.open({
    thread: 'worker',
    memberId: 1,
    members,
    transport: new TcpTransport({ secrets }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedMap],
    logger,
  })
  const { port } = replica.server.address
  const client = await CopycatClient.open({
    members: ['127.0.0.1:' + port], transport: new TcpTransport({ secrets }), logger,
  })
  const stranger = new TcpTransport({ secrets: { members: ['a guess at the secret'] }, logger })
  const refusal: unknown = await stranger.connect(replica.server.address, { timeout: 10000 }).catch((reason: unknown) => reason)
  await stranger.close()
  if (!CopycatError.is(refusal, 'COPYCAT_TRANSPORT_AUTHENTICATION')) throw new Error('a wrong secret gave ' + refusal)
  const map = await client.create('/users', DistributedMap<string, string>)
  await map.set('ada', 'Ada Lovelace')
  await client.close()
  await replica.close()
}

export async function useEverything(): Promise<string> {
  await usePlainReplica()
  await useThreads()
  if (failures.length > 0) throw new Error('logged: ' + failures.map(String).join('; '))
  return 'everything works'
}
`

/** Runs {@link everyFeature}, which lies beside it. */
export const mainProgram = `
import { useEverything } from './every-feature.js'

useEverything().then(
  (text) => { console.log(text); process.exit() },
  (error: unknown) => { console.error(error); process.exit(1) },
)
`

/** A test as Jest runs it without any settings. */
export const jestTest = `
const { useEverything } = require('./dist/every-feature.js')

test('everything works', async () => {
  expect(await useEverything()).toBe('everything works')
}, 90000)
`

/** A module that opens a replica at start, injects it by its class, logs through Nest, and closes it at the end. */
export const nestProgram = `
import 'reflect-metadata'
import { Injectable, Logger, Module, type OnModuleDestroy } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { CopycatReplica, DistributedMap, Storage, TcpTransport } from '@copycat/all'

@Injectable()
class Users implements OnModuleDestroy {
  constructor(private readonly replica: CopycatReplica) {}

  async add(name: string): Promise<number> {
    const users = await this.replica.create('/users', DistributedMap<string, string>)
    await users.set(name, name)
    return users.size()
  }

  async onModuleDestroy(): Promise<void> {
    await this.replica.close()
  }
}

@Module({
  providers: [
    Users,
    {
      provide: CopycatReplica,
      useFactory: () =>
        CopycatReplica.open({
          memberId: 1,
          members: [{ id: 1, host: '127.0.0.1', port: 0 }],
          transport: new TcpTransport(),
          storage: new Storage({ level: 'MEMORY' }),
          resources: [DistributedMap],
          logger: new Logger('Copycat'),
        }),
    },
  ],
})
class AppModule {}

async function main(): Promise<void> {
  const app = await NestFactory.createApplicationContext(AppModule)
  const size = await app.get(Users).add('ada')
  await app.close()
  if (size !== 1) throw new Error('the map has ' + size + ' entries')
  console.log('everything works')
}

void main()
`

/** What a browser loads. It must contain nothing of Node.js. */
export const browserProgram = `
import { CopycatClient } from '@copycat/core'
import { DistributedLock } from '@copycat/resources-coordination'
import { WebSocketClient } from '@copycat/transport-ws/client'

export const openLock = async (url) => {
  const client = await CopycatClient.open({ members: [url], transport: new WebSocketClient() })
  return client.create('/lock', DistributedLock)
}
console.log('everything works')
`
