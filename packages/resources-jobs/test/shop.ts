import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { silentLogger } from '@copycat/utils'
import { settled } from '@copycat/resource-manager/test/worlds'
import { DistributedJobQueue, type Job, type JobWorker, type WorkOptions } from '../src/index.ts'

/** A call of a handler, which the test ends. */
export interface Run {
  readonly job: Job<string>
  succeed(result?: unknown): Promise<void>
  fail(error?: unknown): Promise<void>
}

/** A worker whose handlers wait for the test. */
export interface ManualWorker {
  readonly worker: JobWorker
  /** All calls so far. */
  readonly runs: Run[]
  /** The data of their jobs. */
  started(): string[]
}

/** A client of a {@link Shop}. */
export interface Party {
  readonly client: StateMachineClient
  readonly copycat: ResourceClient
  readonly queue: DistributedJobQueue<string>
  readonly warnings: string[]
  manualWorker(concurrency?: number, options?: WorkOptions<string>): Promise<ManualWorker>
}

/** A job queue in a cluster of one state machine, which goes on from a snapshot whenever time passes. */
export class Shop {
  readonly cluster: StateMachineCluster = new StateMachineCluster(new ResourceManager([DistributedJobQueue]))

  async party(serializer: Serializer = new Serializer()): Promise<Party> {
    const client = new StateMachineClient(this.cluster)
    const warnings: string[] = []
    const warn = (message: string, details?: unknown): void =>
      void warnings.push(details instanceof Error ? `${message}: ${details.stack}` : message)
    const copycat = new ResourceClient(client, serializer, { ...silentLogger, warn })
    const queue = await copycat.create('/jobs', DistributedJobQueue<string>)

    return {
      client,
      copycat,
      queue,
      warnings,
      manualWorker: (concurrency = 1, options = {}) => startManualWorker(queue, { ...options, concurrency }),
    }
  }

  restart(): void {
    this.cluster.restart(new ResourceManager([DistributedJobQueue]))
  }

  async pass(milliseconds: number): Promise<void> {
    await settled()
    this.restart()
    this.cluster.advance(milliseconds)
    await settled()
  }
}

/** A shop with its first client. */
export async function openShop(revision?: number): Promise<Party & { shop: Shop }> {
  const shop = new Shop()
  if (revision !== undefined) shop.cluster.activate(revision)
  return { shop, ...(await shop.party()) }
}

export function problemsOf({ cluster }: Shop): string[] {
  return cluster.runtime.problems!(cluster.timeOfDay).map(({ message }) => message)
}

async function startManualWorker(queue: DistributedJobQueue<string>, options: WorkOptions<string>): Promise<ManualWorker> {
  const runs: Run[] = []
  const worker = await queue.work(
    (job) =>
      new Promise((resolve, reject) => {
        const ending =
          (end: (value: unknown) => void, standard?: unknown) =>
          (value: unknown = standard) => {
            end(value)
            return settled()
          }
        runs.push({ job, succeed: ending(resolve), fail: ending(reject, new Error('it went wrong')) })
      }),
    options,
  )
  await settled()
  return { worker, runs, started: () => runs.map(({ job }) => job.data) }
}
