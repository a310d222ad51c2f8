import { connect, createServer } from 'node:net'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { CopycatClient, CopycatReplica, DistributedMap, Storage, TcpTransport } from '../src/index.ts'

const host = '127.0.0.1'
const path = '/balances'
const key = 'the account of Ada'
const value = 'eighteen hundred and fifteen'

/** Records each direction of each connection separately, so that no text is torn apart. */
function recordingProxy(port: number, target: number, recordings: Buffer[][]): void {
  const proxy = createServer((near) => {
    const far = connect(target, host)
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      const chunks: Buffer[] = []
      recordings.push(chunks)
      from.on('data', (chunk) => chunks.push(chunk)).pipe(to)
      from.on('error', () => {}).on('close', () => to.destroy())
    }
  }).listen(port, host)
  onTestFinished(() => void proxy.close())
}

it.each([
  ['nothing that is stored if there is a secret', 'the secret of the members', []],
  ['everything without one', undefined, [path, key, value]],
])('proxies in front of three members record %s', { timeout: 60_000 }, async (_, secret, visible) => {
  const ports = await freePorts(6)
  const members = [1, 2, 3].map((id) => ({ id, host, port: ports[id - 1]! }))
  const recordings: Buffer[][] = []

  for (const { id, port } of members) recordingProxy(port, ports[id + 2]!, recordings)
  const logger = silentLogger
  const newTransport = (): TcpTransport => {
    const transport = new TcpTransport({ ...(secret !== undefined && { secrets: { members: [secret] } }), logger })
    onTestFinished(() => transport.close())
    return transport
  }

  const instances = await Promise.all([
    CopycatClient.open({ members, transport: newTransport(), logger }),
    ...members.map(({ id }) =>
      CopycatReplica.open({
        memberId: id,
        members,
        listen: { host, port: ports[id + 2]! },
        transport: newTransport(),
        storage: new Storage({ level: 'MEMORY' }),
        resources: [DistributedMap],
        logger,
      }),
    ),
  ])
  onTestFinished(async () => void (await Promise.all(instances.map((instance) => instance.close()))))

  const maps = await Promise.all(instances.map((instance) => instance.create(path, DistributedMap<string, string>)))
  await maps[0]!.set(key, value)
  for (const map of maps) expect(await map.get(key)).toBe(value)

  const streams = recordings.map((chunks) => Buffer.concat(chunks))
  expect([path, key, value].filter((text) => streams.some((bytes) => bytes.includes(text)))).toEqual(visible)
})
