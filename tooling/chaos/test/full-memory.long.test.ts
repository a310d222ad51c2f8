import { CopycatClient } from '@copycat/core'
import { noResult } from '@copycat/kit'
import { Command, type OperationCodec } from '@copycat/protocol'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { tuned } from '@copycat/utils/flow'
import { expect, it, onTestFinished, vi } from 'vitest'
import { GreedyClient } from '../src/greedy-client.ts'
import { ProcessCluster } from '../src/process-cluster.ts'

/** The test may share its processors with others. */
const patience = 120_000
const refused = { code: 'COPYCAT_QUOTA', outcome: 'not-applied' }

/** Opens a resource at the path. @returns a step that makes it grow. */
type Growth = (client: CopycatClient, path: string) => Promise<(step: number) => Promise<unknown>>

function entries(count: number, value: unknown, options: { ttl?: number } = {}): Growth {
  return async (client, path) => {
    const map = await client.create(path, DistributedMap)
    const batch = (step: number): [number, unknown][] => Array.from({ length: count }, (_, at) => [step * count + at, value])
    return (step) => map.setAll(batch(step), options)
  }
}

/** A request for a lock, with 200 bytes of data, that waits without limit. */
class Acquire extends Command {
  static readonly operation = 'acquire'
  static readonly codec: OperationCodec<Acquire, void> = {
    ...noResult,
    write: ({ request }, out) => void out.writeVarint(request).writeVarint(1).writeVarint(0).writeBytes(new Uint8Array(200)),
    read: () => expect.unreachable('servers read it with their own class'),
  }
  readonly request: number

  constructor(request: number) {
    super()
    this.request = request
  }
}

/** Sends requests and forgets them, which costs a client nothing. */
class BesiegedLock extends DistributedLock {
  request(): Promise<void> {
    return this.submitDecoded(new Acquire(this.nextRequest()), () => undefined, undefined)
  }
}

const waitingRequests: Growth = async (client, path) => {
  const lock = await client.create(path, BesiegedLock)
  return () => Promise.all(Array.from({ length: 100 }, () => lock.request()))
}

/** Takes steps side by side until they are refused. @returns the first error of each worker. */
function untilRefused(workers: number, maxSteps: number, take: (step: number) => Promise<unknown>): Promise<unknown[]> {
  let steps = 0
  const work = async (): Promise<void> => {
    while (steps < maxSteps) await take(steps++)
  }

  return Promise.all(Array.from({ length: workers }, () => work().catch((error: unknown) => error)))
}

it.each<[string, Growth, boolean]>([
  ['small entries', entries(10_000, null), false],
  ['entries with a time to live', entries(10_000, null, { ttl: 3_600_000 }), false],
  ['large entries', entries(1, 'x'.repeat(500_000)), false],
  ['sessions and waiting requests', waitingRequests, true],
])(
  'a replica with a heap of 512 MB that is filled by %s refuses growth, starts again, is cleared and fills again',
  async (_, growth, hasSessions) => {
    const cluster = await ProcessCluster.start({ size: 1, nodeOptions: ['--max-old-space-size=512'], openTimeout: patience })
    const transport = new TcpTransport({ heartbeatInterval: patience, connectTimeout: patience, logger: silentLogger })
    const times = {
      sessionTimeout: 5 * patience,
      callTimeout: patience,
      ...tuned({ requestTimeout: patience, maxQueueDelay: Infinity }),
    }

    const client = await CopycatClient.open({ members: cluster.members, transport, logger: silentLogger, ...times })
    onTestFinished(async () => {
      await cluster.stop()
      await client.close()
      await transport.close()
    })
    const kept = await client.create('/kept', DistributedMap)

    await kept.setAll(Object.entries({ a: 1, b: 2 }))
    if (hasSessions) {
      const connection = await transport.connect(cluster.members[0]!)
      for (const error of await untilRefused(500, 200_000, (step) => GreedyClient.open(connection, step)))
        expect(error).toMatchObject(refused)
    }

    const fill = async (path: string): Promise<void> => {
      for (const error of await untilRefused(8, 10_000, await growth(client, path))) expect(error).toMatchObject(refused)

      const { memory, rssBytes } = await vi.waitUntil(() => cluster.report(1), patience)
      console.log(`${path}: counted ${memory!.usedBytes} of ${memory!.quotaBytes} bytes, resident ${rssBytes}`)
      expect(memory!.usedBytes).toBeGreaterThan(memory!.quotaBytes / 2)
      // The container of the example manifest.
      expect(rssBytes).toBeLessThan(2 ** 30)
    }

    await fill('/first')
    expect(await kept.get('a')).toBe(1)
    expect(await kept.getAndDelete('b')).toBe(2)

    await cluster.replace(1)
    const map = await client.create('/kept', DistributedMap)
    expect(await map.get('a')).toBe(1)

    await client.delete('/first', { force: true })
    await vi.waitFor(() => kept.set('c', 3), patience)
    await fill('/second')
    expect(await kept.get('c')).toBe(3)
  },
  10 * patience,
)
