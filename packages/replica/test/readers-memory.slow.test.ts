import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

const clients = { reader: ['the secret of the reading client'] }
const patient = { logger: silentLogger, sessionTimeout: 60_000 }

async function open(maxMemoryBytes: number): Promise<{ replica: CopycatReplica; reader: CopycatClient }> {
  const replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: '127.0.0.1', port: 0 }],
    transport: new TcpTransport({ secrets: { members: ['the secret of all the members'], clients }, logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedMap],
    permissions: [{ client: 'reader', access: ['read'] }],
    maxMemoryBytes,
    ...patient,
  })
  onTestFinished(() => replica.close())

  const transport = new TcpTransport({ secrets: { clients }, logger: silentLogger })
  const reader = await CopycatClient.open({ members: [replica.server.address], transport, ...patient })
  onTestFinished(() => reader.close())
  return { replica, reader }
}

it('A client that may only read cannot take the last memory from writers with its subscriptions', async () => {
  const { replica, reader } = await open(500_000)
  const written = await replica.create('/map', DistributedMap)
  const read = await reader.create('/map', DistributedMap)
  const subscribe = async (): Promise<void> => {
    for (let key = 0; key < 1_000; key++) await read.onChange(String(key).padEnd(2_000), () => {})
  }

  await expect(subscribe()).rejects.toThrow('member 1 has memory for')

  await written.set('key', 'value')
  expect(await read.get('key')).toBe('value')
}, 60_000)

it('Resources that a reader loads are passivated again when memory is short', async () => {
  const { replica, reader } = await open(12_500_000)
  const paths = Array.from({ length: 1_200 }, (_, at) => `/${at}`)

  await Promise.all(paths.map((path) => replica.create(path, DistributedMap)))
  const used = (): number => replica.server.status.memory!.usedBytes
  const woken = expect.poll(used, { timeout: 30_000 }).toBeGreaterThan(10_000_000)
  await Promise.all([woken, ...paths.map(async (path) => (await reader.get(path, DistributedMap))!.size())])

  await expect.poll(used, { timeout: 30_000 }).toBeLessThan(10_000_000)
}, 90_000)
