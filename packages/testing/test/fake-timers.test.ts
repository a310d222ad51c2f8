import { mock } from 'node:test'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { LocalTransport } from '@copycat/transport-local'
import { afterEach, expect, it, vi } from 'vitest'
import { TestCluster } from '../src/index.ts'

afterEach(() => {
  vi.useRealTimers()
  mock.timers.reset()

  // Before version 23, Node.js warns that its fake timers are experimental.
  expect(takeWarnings().filter((warning) => !warning.includes('MockTimers'))).toEqual([])
})

it.each([
  ['Vitest', () => vi.useFakeTimers({ now: 0 })],
  ['Jest', () => vi.useFakeTimers({ toFake: ['setTimeout', 'setImmediate', 'queueMicrotask', 'performance', 'hrtime', 'Date'] })],
  ['node:test', () => mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'setImmediate', 'Date'] })],
])('clusters and replicas go on under fake timers like those of %s', async (_name, fake) => {
  await using earlier = await TestCluster.open({ size: 1, resources: [DistributedMap] })
  fake()

  await using later = await TestCluster.open({ size: 1, resources: [DistributedMap] })
  await using replica = await CopycatReplica.open({
    logger: {},
    memberId: 1,
    members: [{ id: 1, host: 'one', port: 1 }],
    transport: new LocalTransport(),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedMap],
  })
  await earlier.advance(1_000)

  for (const copycat of [await earlier.client(), await later.client(), replica]) {
    const map = await copycat.create('/map', DistributedMap<string, number>)
    await map.set('a', 1)
    expect(await map.get('a')).toBe(1)
  }
})
