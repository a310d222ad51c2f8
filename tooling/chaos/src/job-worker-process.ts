// Works on the jobs of `job-kinds.ts`. It writes a line to its diary when an attempt starts and when it ends. It writes at once,
// so that the diary is complete when the process is killed. Times are milliseconds of the machine's monotonic clock.
import { once } from 'node:events'
import { openSync, writeSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedJobQueue, UnrecoverableError, type Job } from '@copycat/resources-jobs'
import { TcpTransport } from '@copycat/transport-tcp'
import { kindOf } from './job-kinds.ts'

const { members, diary } = JSON.parse(process.argv[2]!) as { members: string[]; diary: string }
process.on('disconnect', () => process.exit(0))

const file = openSync(diary, 'a')
const client = await CopycatClient.open({ members, transport: new TcpTransport() })
const jobs = await client.create('/jobs', DistributedJobQueue<number, number>)
const ends = await client.create('/ends', DistributedMap<number, number>)

/** @returns the token, which tells later which attempt has ended the job. */
async function run(job: Job<number>): Promise<number> {
  const kind = kindOf(job.data)

  // Without a pause, the jobs of a group would never overlap.
  if (job.group !== undefined) await delay(2)
  if (kind === 'always fails' || (kind === 'fails once' && job.attempt === 1)) throw new Error('the mail server is away')
  if (kind === 'gives up') throw new UnrecoverableError('there is no such address')

  if (kind === 'hangs once' && job.attempt === 1 && !job.signal.aborted) await once(job.signal, 'abort')
  job.signal.throwIfAborted()
  return job.token
}

await jobs.work(
  async (job) => {
    const note = (): number => writeSync(file, `${job.token} ${job.data} ${Number(process.hrtime.bigint()) / 1e6}\n`)
    note()

    // The end is noted first: the transaction gives the place in the group back.
    const result = await run(job).finally(note)
    if (kindOf(job.data) === 'ends in a transaction')
      await client.transaction((t) => {
        t.on(ends).set(job.token, job.data)
        t.on(jobs).complete(job, result)
      })

    return result
  },
  // The shortest lock, so that the jobs of a killed worker come back soon.
  { concurrency: 50, lockDuration: client.session.timeout },
)
process.send!('working')
