import { type Logger, silentLogger } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import type { RaftClientOptions } from '../src/index.ts'
import { closeClient, command, query } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

/** A client whose session holds something, as it would with a lock. */
async function openHolder(options: Partial<RaftClientOptions> = {}) {
  const cluster = new ScriptedCluster()
  const warnings: string[] = []
  const infos: string[] = []
  const logger: Logger = { ...silentLogger, warn: (line) => warnings.push(line), info: (line) => infos.push(line) }
  const client = await cluster.client({ logger, ...options })

  return { cluster, client, warnings, infos, hold: client.lease.hold() }
}

/** Lets the client's lease run out without an answer from any server. */
async function cutOff(cluster: ScriptedCluster): Promise<void> {
  cluster.kill()
  await cluster.context.advance(2 * cluster.sessionTimeout)
}

describe('a client warns', () => {
  it.each(['recover', 'close'] as const)("once that its session has expired, with recovery: '%s'", async (recovery) => {
    const { cluster, client, warnings } = await openHolder({ recovery })

    cluster.behavior = 'expired'
    command(client)
    query(client)
    await cluster.context.advance(5_000)
    await closeClient(cluster, client)

    expect(warnings).toEqual([expect.stringMatching(/session has ended\. .*lost any locks/)])
  })

  it('of each session that expires, even without a lock', async () => {
    const { cluster, client, warnings, hold } = await openHolder({ recovery: 'recover' })
    hold.close()

    for (let count = 0; count < 2; count++) {
      await cutOff(cluster)
      cluster.behavior = 'expired'
      await cluster.context.advance(5_000)
    }
    await closeClient(cluster, client)

    expect(warnings).toHaveLength(2)
  })

  it.each([
    ['the session has expired', 'expired'],
    ['the session has survived', 'serving'],
    ['the cluster stays down', 'dead'],
  ] as const)('as soon as an outage costs it a lock, and not again if %s', async (_, behavior) => {
    const { cluster, client, warnings } = await openHolder()

    await cutOff(cluster)
    expect(warnings).toEqual([expect.stringMatching(/session 10 may have expired\. .*lost its locks/)])

    cluster.behavior = behavior
    await cluster.context.advance(5_000)
    await closeClient(cluster, client)
    expect(warnings).toHaveLength(1)
  })

  it('of an expiry that follows an outage which the session survived', async () => {
    const { cluster, client, warnings } = await openHolder()
    await cutOff(cluster)
    cluster.behavior = 'serving'
    await cluster.context.advance(5_000)

    cluster.behavior = 'expired'
    await cluster.context.advance(5_000)
    await closeClient(cluster, client)

    expect(warnings).toEqual([expect.stringContaining('may have expired'), expect.stringContaining('has ended')])
  })
})

describe('a client whose session expires', () => {
  const withoutStalls = { stallThreshold: Infinity }
  const loss = expect.stringContaining('This client has lost')

  const pauses = {
    'its process was frozen': ({ context }: ScriptedCluster) => context.stall(2_000),
    'its machine was suspended': ({ context }: ScriptedCluster) => void (context.wallAhead += 60_000),
  }

  describe.each(Object.entries(pauses))('while %s', (_, pause) => {
    it.each(['a call', 'a timer'])('only informs if it held nothing, and %s finds out', async (finder) => {
      const { cluster, client, warnings, infos, hold } = await openHolder(withoutStalls)
      hold.close()

      pause(cluster)
      cluster.behavior = 'expired'
      if (finder === 'a call') command(client)
      await cluster.context.advance(5_000)
      await closeClient(cluster, client)

      expect(warnings).toEqual([])
      expect(infos).toContainEqual(loss)
    })

    it('warns if it held a lock', async () => {
      const { cluster, client, warnings } = await openHolder(withoutStalls)

      pause(cluster)
      cluster.behavior = 'expired'
      await cluster.context.advance(5_000)
      await closeClient(cluster, client)

      expect(warnings).toEqual([loss])
    })
  })

  it('in a network cut warns, even if it made a call meanwhile', async () => {
    const { cluster, client, warnings, hold } = await openHolder()
    hold.close()

    await cutOff(cluster)
    command(client)
    cluster.behavior = 'expired'
    await cluster.context.advance(5_000)
    await closeClient(cluster, client)

    expect(warnings).toEqual([loss])
  })

  it.each(['an operator', 'a network cut'])('because of %s warns, although it survived a pause earlier', async (cause) => {
    const { cluster, client, warnings, hold } = await openHolder(withoutStalls)
    hold.close()
    cluster.context.stall(2_000)
    await cluster.context.advance(5_000)

    if (cause === 'a network cut') await cutOff(cluster)
    cluster.behavior = 'expired'
    await cluster.context.advance(5_000)
    await closeClient(cluster, client)

    expect(warnings).toEqual([loss])
  })
})

describe('a client stays silent', () => {
  it.each(['close', 'drain'] as const)('in an ordinary %s', async (method) => {
    const { cluster, client, warnings, hold } = await openHolder()

    const closed = client[method]()
    await cluster.context.advance(1_000)
    hold.close()
    await Promise.all([closed, cluster.context.advance(5_000)])

    expect(warnings).toEqual([])
  })

  it('in a failover', async () => {
    const { cluster, client, warnings } = await openHolder()
    cluster.kill()
    await cluster.context.advance(cluster.sessionTimeout / 5)

    cluster.behavior = 'serving'
    await cluster.context.advance(5_000)
    await closeClient(cluster, client)

    expect(warnings).toEqual([])
  })

  it('if it holds nothing, and its session survives an outage', async () => {
    const { cluster, client, warnings, hold } = await openHolder()
    hold.close()
    await cutOff(cluster)

    cluster.behavior = 'serving'
    await cluster.context.advance(5_000)
    await closeClient(cluster, client)

    expect(warnings).toEqual([])
  })
})
