// @module-tag lengthy
import { CopycatClient, DistributedJobQueue, DistributedMap, Serializer, TcpTransport } from '@copycat/all'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { openReplica } from './one-replica.ts'

const wide = (inner: unknown): unknown => Object.fromEntries(Array.from({ length: 400 }, (_, at) => [`k${at}`, inner]))

it.each([
  ['12 KB that refer to each other', wide(wide(wide(1))), '…'],
  ['a huge integer', 1n << 56_000_000n, 'an integer of 56000001 bits'],
])('the commands that print a stored value stop early for %s', { tags: 'heavy', timeout: 60_000 }, async (_, value, shown) => {
  const { replica, run } = await openReplica()
  await using writer = await CopycatClient.open({
    members: [replica.server.address],
    transport: new TcpTransport({ logger: silentLogger }),
    serializer: new Serializer({ keepReferences: true }),
    logger: silentLogger,
  })

  const queue = await writer.create('/jobs', DistributedJobQueue)
  await queue.add(value)
  const map = await writer.create('/map', DistributedMap)
  await map.set('k', value)

  for (const command of ['jobs waiting /jobs', 'get /map k', 'get /map']) {
    const text = await run(...command.split(' '))
    const json = await run(...command.split(' '), '--json')
    expect(text).toContain(shown)
    expect(json).toContain(shown)
    expect(Math.max(text.length, json.length)).toBeLessThan(2_000_000)
    expect(JSON.parse(json)).toBeDefined()
  }
})
