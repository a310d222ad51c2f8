// A service that is a member of the cluster and works on jobs, with all defaults. It writes a line to its diary when a handler
// begins and when it ends. It writes at once, so that the diary is complete when the process is killed.
import { openSync, writeSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatReplica, DistributedJobQueue, drainOnSignals, type Job, Storage, TcpTransport } from '@copycat/all'
import type { Member } from '@copycat/protocol'

/** The argument of this program. */
export interface ServiceConfiguration {
  readonly memberId: number
  readonly members: readonly Member[]
  readonly directory: string
  readonly diary: string
}

/** The data of a job. `block` blocks the event loop. */
export interface Task {
  readonly kind: 'short' | 'long' | 'block'
  readonly millis: number
}

/** A line of the diary. */
export interface DiaryEntry {
  readonly event: 'begins' | 'completes' | 'stops'
  readonly id: number
  /** As the member knows it. */
  readonly leader: number | undefined
  /** Milliseconds of the machine's monotonic clock. */
  readonly time: number
}

const { memberId, members, directory, diary } = JSON.parse(process.argv[2]!) as ServiceConfiguration
process.on('disconnect', () => process.exit(1))
process.channel!.unref()

const file = openSync(diary, 'a')
const replica = new CopycatReplica({
  memberId,
  members,
  transport: new TcpTransport(),
  bootstrap: 'all',
  storage: new Storage({ directory }),
  resources: [DistributedJobQueue],
})
drainOnSignals(replica)
await replica.open()

function note(event: DiaryEntry['event'], { id }: Job<Task>): void {
  const entry: DiaryEntry = { event, id, leader: replica.server.status.leader, time: Number(process.hrtime.bigint()) / 1e6 }
  writeSync(file, `${JSON.stringify(entry)}\n`)
}

const jobs = await replica.create('/jobs', DistributedJobQueue<Task>)
await jobs.work(
  async (job) => {
    const { data, signal } = job
    note('begins', job)

    try {
      if (data.kind === 'block') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, data.millis)
      else await delay(data.millis, undefined, { signal })
    } finally {
      note(signal.aborted ? 'stops' : 'completes', job)
    }
  },
  { concurrency: 10 },
)
process.send!('working')
