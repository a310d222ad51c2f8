import type { RaftClientOptions } from '@copycat/client'
import { ScriptedCluster } from '@copycat/client/test/scripted-cluster'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { CopycatClient } from '../src/index.ts'
import { watch } from './scripted-client.ts'
import { Shelf } from './shelf.ts'

function setUp(options: Partial<RaftClientOptions> = {}) {
  const cluster = new ScriptedCluster()
  const { context } = cluster
  const client = new CopycatClient({ members: ['a:1'], transport: cluster, context, logger: silentLogger, ...options })
  const run = async <T>(call: Promise<T>): Promise<T> => (await Promise.all([call, context.advance(1_500)]))[0]
  return { cluster, client, run }
}

describe('CopycatClient', () => {
  it('is ready and takes calls only between open and close', async () => {
    const { client, run } = setUp()
    expect(await client.health()).toMatchObject({ isLive: true, isReady: false, problems: [{ code: 'COPYCAT_STARTING' }] })
    await expect(client.exists('/a')).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })

    await run(client.open())
    expect(await run(client.health())).toEqual({ isLive: true, isReady: true, canWrite: true, problems: [] })

    const calls = [client.exists('/a'), client.get('/a', Shelf), client.delete('/a'), client.keys(), client.transaction(() => 1)]
    expect(await run(Promise.all(calls))).toEqual([false, undefined, false, [], 1])

    await run(client.close())
    expect(await client.health()).toMatchObject({ isLive: false, isReady: false, problems: [{ code: 'COPYCAT_CLOSED' }] })
    await expect(client.open()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  })

  it('is live but not ready while the cluster is silent', async () => {
    const { cluster, client, run } = setUp()

    await run(client.open())
    cluster.behavior = 'silent'
    const health = await run(client.health())

    expect(health).toMatchObject({ isLive: true, isReady: false, canWrite: false })
    expect(health.problems.map(({ code }) => code)).toEqual(['COPYCAT_NO_RESPONSE', 'COPYCAT_SESSION_SUSPENDED'])
  })

  it.each([
    [{}, 0],
    [{ recovery: 'close' }, 1],
  ] as const)('reports an expired session as a failure only if it will not recover (%o)', async (options, count) => {
    const { cluster, client, run } = setUp(options)
    const failures: Error[] = []
    client.onFailure((failure) => failures.push(failure))

    await run(client.open())
    cluster.behavior = 'expired'
    await cluster.context.advance(2_000)

    expect(failures).toHaveLength(count)
    expect((await run(client.health())).isLive).toBe(count === 0)
  })

  it('stops opening when it is closed', async () => {
    const { cluster, client, run } = setUp()
    cluster.behavior = 'unreachable'
    const opening = watch(client.open())

    await run(client.close())

    expect(opening.error).toMatchObject({ code: 'COPYCAT_CLOSED' })
  })

  it('stays open if drain rejects its options', async () => {
    const { client, run } = setUp()
    await run(client.open())
    await expect(client.drain({ timeout: -1 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
    expect(client.isOpen).toBe(true)

    await run(client.drain())
    expect(client.isOpen).toBe(false)
  })
})
