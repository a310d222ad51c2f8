import { expect } from 'vitest'
import { defineResource, DistributedJobQueue, DistributedRateLimiter, type Job, UnrecoverableError } from '../../src/index.ts'
import { year } from './job-samples.ts'
import { type Sample, sample } from './samples.ts'

// The checks also run against recordings that earlier versions of this file made. So never edit one to match new behavior.

type Messages = { approve: string; note: string }

const logins = { max: 10, duration: year }

const Workflows = DistributedJobQueue<string, string, Messages>
const Mails = DistributedJobQueue<string>

/** Each job's data says what happens to it. */
async function runJob(job: Job<string, Messages>): Promise<string> {
  if (job.data === 'completed') return 'done'
  if (job.data === 'failed') throw new UnrecoverableError('no such device')

  if (job.data === 'waiting') {
    const approval = await job.waitForMessage('approval', 'approve', { timeout: year })
    const note = await job.waitForMessage('note', 'note')
    return `${approval?.value} ${note.value}`
  }

  const children = ['completed', 'failed', 'waiting'].map((key) => ({ data: key, key, group: 'ada' }))
  await job.addChildren('start', children)

  const outcomes = await Array.fromAsync(await job.waitForChildren<string>('end'))
  return outcomes.map(({ result, error }) => result ?? error?.message).join(', ')
}

const Signups = defineResource({
  name: 'signups',
  state: { job: '' },
  uses: { mails: { path: '/mails', type: Mails } },
  commands: {
    add(c, name: string) {
      c.state.job = String(c.nextId())
      c.uses.mails.add(name, { key: c.state.job })
    },
  },
  queries: { job: (c) => c.state.job },
})

/** Samples of what revision 3 stores, by path. */
export const revision3Samples: Readonly<Record<string, Sample>> = {
  // The earlier sample's window of a day is over when the files are read, because it now passes while the cluster is off.
  limiter: sample(DistributedRateLimiter, {
    write: (limiter) => limiter.of('logins', logins).take('ada', { cost: logins.max }),
    check: async (limiter) => expect(await limiter.of('logins', logins).take('ada')).toMatchObject({ allowed: false }),
  }),

  workflows: sample(Workflows, {
    async write(jobs) {
      await jobs.configure({ fairGroups: true })
      const worker = await jobs.work(runJob)
      await jobs.add('parent', { key: 'parent' })

      await expect.poll(() => jobs.counts()).toMatchObject({ awaitingChildren: 1, awaitingMessage: 1, completed: 1, failed: 1 })
      await jobs.send({ key: 'waiting' }, 'note', 'early', { key: 'first' })
      await worker.close()
    },
    async check(jobs) {
      const parent = (await jobs.get({ key: 'parent' }))!
      expect(parent).toMatchObject({ waitsFor: { kind: 'children' }, children: { total: 3, completed: 1, failed: 1 } })
      expect(await jobs.get({ key: 'waiting' })).toMatchObject({ waitsFor: { kind: 'message' }, unreadMessages: 1 })
      expect(await jobs.settings()).toMatchObject({ fairGroups: true })
      expect(await jobs.send({ key: 'waiting' }, 'note', 'early', { key: 'first' })).toMatchObject({ isNew: false })
      await expect(jobs.send({ key: 'failed' }, 'note', 'late')).rejects.toThrow('has failed')

      await jobs.work(runJob)
      await jobs.send({ key: 'waiting' }, 'approve', 'yes')
      expect(await jobs.result(parent.id)).toBe('done, no such device, yes early')
    },
  }),

  signups: sample(Signups, {
    async write(signups, copycat) {
      await copycat.create('/mails', Mails)
      await signups.add('Ada')
    },
    async check(signups, _hasSession, copycat) {
      const mails = await copycat.create('/mails', Mails)
      expect(await mails.get({ key: await signups.job() })).toMatchObject({ state: 'waiting', data: 'Ada' })
    },
  }),
}
