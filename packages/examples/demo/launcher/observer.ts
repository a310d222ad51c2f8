import { setTimeout as delay } from 'node:timers/promises'
import {
  CopycatClient,
  DistributedAtomicLong,
  DistributedJobQueue,
  DistributedMap,
  type JobInfo,
  TcpTransport,
} from '@copycat/all'
import { AdminClient } from '@copycat/client'
import type { Index } from './check.ts'

/** The observer holds nothing that others wait for, so its session can outlast any stall, unlike those of the instances. */
const sessionTimeout = 10 * 60_000

type OpenClient = (options: { sessionTimeout: number }) => Promise<CopycatClient>

interface Resources {
  readonly files: DistributedJobQueue<string, void>
  readonly hashes: DistributedMap<string, string>
  readonly indexed: DistributedAtomicLong
}

/** Watches the application from outside, as a client of its cluster. */
export class Observer {
  readonly admin: AdminClient
  private readonly resources: Resources
  private partialWrites = 0

  private constructor(admin: AdminClient, resources: Resources) {
    this.admin = admin
    this.resources = resources
  }

  /** Creates the cluster, as `copycat init` does, and connects to it. */
  static async connect(members: readonly string[], secret: string): Promise<Observer> {
    const transport = new TcpTransport({ secrets: { members: [secret] }, logger: {} })
    const admin = new AdminClient({ members, transport })
    await admin.init()

    return Observer.open(admin, (options) => CopycatClient.open({ ...options, members, transport, logger: {} }))
  }

  static async open(admin: AdminClient, openClient: OpenClient): Promise<Observer> {
    const client = await openClient({ sessionTimeout })
    const files = await client.create('/files', DistributedJobQueue<string, void>)
    const hashes = await client.create('/hashes', DistributedMap<string, string>)
    const indexed = await client.create('/indexed', DistributedAtomicLong)

    // Completed jobs are kept, because they show afterwards which ones were taken over.
    await files.configure({ retention: { completed: { count: Infinity } } })
    return new Observer(admin, { files, hashes, indexed })
  }

  async countJobs(): Promise<{ finished: number; unfinished: number }> {
    const { completed, failed, waiting, delayed, retrying, active } = await this.resources.files.counts()
    return { finished: completed + failed, unfinished: waiting + delayed + retrying + active }
  }

  async listJobs(state: 'completed' | 'failed'): Promise<JobInfo<string, void>[]> {
    return collect(this.resources.files.jobs(state))
  }

  /** If each job stores and counts in one step, the count always lies between an earlier and a later size of the index. */
  async lookForPartialWrites(): Promise<void> {
    const { hashes, indexed } = this.resources
    const sizeBefore = await hashes.size()
    const count = await indexed.get()
    const sizeAfter = await hashes.size()

    if (count < sizeBefore || count > sizeAfter) this.partialWrites += 1
  }

  async readIndex(): Promise<Index> {
    const { hashes, indexed } = this.resources

    return { hashes: new Map(await collect(hashes)), count: Number(await indexed.get()), partialWrites: this.partialWrites }
  }
}

/** Returns the id of the leader, as soon as there is one. */
export async function waitForLeader(admin: AdminClient): Promise<number> {
  const deadline = performance.now() + 60_000

  while (performance.now() < deadline) {
    for (const { report } of await admin.reports()) {
      if (report?.state === 'leader') return report.memberId
    }
    await delay(10)
  }

  throw new Error('The instances did not elect a leader within a minute.')
}

async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const collected: Item[] = []
  for await (const item of items) collected.push(item)
  return collected
}
