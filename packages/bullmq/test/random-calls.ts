import { SeededRandom } from '@copycat/utils/testing'
import type { Job, JobsOptions, JobType, Queue, Worker } from 'bullmq'

const hour = 3_600_000
const token = 'token'
const states = ['waiting', 'prioritized', 'delayed', 'active', 'completed', 'failed'] satisfies JobType[]

/** A call, and its name in the list of answers. */
type Call = readonly [name: string, run: () => Promise<unknown>]

/**
 * Makes seeded calls whose answers don't depend on the time, and returns a line for each: the call, its answer, and the jobs in
 * each state afterwards.
 * @param worker has no processor.
 */
export async function answersOf(queue: Queue, worker: Worker, seed: number): Promise<string[]> {
  const random = SeededRandom.of(seed, 'bullmq')
  const lines: string[] = []
  let jobs: string[][] = []

  for (let step = 0; step < 100; step++) {
    const [name, run] = randomCall(queue, worker, random, { step, jobs })
    const answer = await run().then(
      (value) => JSON.stringify(value) ?? 'done',
      () => 'refused',
    )

    jobs = await Promise.all(states.map((state) => idsIn(queue, state)))
    lines.push(`${seed}.${step} ${name}: ${answer} | ${jobs.map((ids) => ids.join()).join(' | ')}`.trimEnd())
  }

  return lines
}

/** Passes odd numbers to calls, and returns a line for each: the job's state afterwards, or that the call was refused. */
export async function answersToOddNumbers(queue: Queue, worker: Worker): Promise<string[]> {
  const changed = async (options: JobsOptions, change: (job: Job) => Promise<unknown>): Promise<Job> => {
    const job = await queue.add('mail', {}, options)
    await change(job)
    return job
  }
  const calls: Record<string, (number: number) => Promise<Job>> = {
    'add with delay': (delay) => queue.add('mail', {}, { delay: delay * hour }),
    'add with priority': (priority) => queue.add('mail', {}, { priority }),
    'addBulk with delay': async (delay) => (await queue.addBulk([{ name: 'mail', data: {}, opts: { delay: delay * hour } }]))[0]!,
    changeDelay: (delay) => changed({ delay: hour }, (job) => job.changeDelay(delay * hour)),
    changePriority: (priority) => changed({}, (job) => job.changePriority({ priority })),
    moveToDelayed: (delay) =>
      changed({}, async () => (await worker.getNextJob(token, { block: false })).moveToDelayed(Date.now() + delay * hour, token)),
  }

  const lines: string[] = []
  for (const [name, call] of Object.entries(calls))
    for (const number of [Number.NaN, -1, 1.5, 2 ** 22]) {
      // Redis stores a negative priority, although BullMQ documents none. A cluster refuses it.
      if (number < 0 && /priority/i.test(name)) continue

      const answer = await call(number).then(
        (job) => job.getState(),
        () => 'refused',
      )
      lines.push(`${name} ${number}: ${answer}`)
      await queue.obliterate({ force: true })
    }
  return lines
}

async function idsIn(queue: Queue, state: (typeof states)[number]): Promise<string[]> {
  const ids = await queue.getRanges([state], 0, -1, true)

  // Redis orders finished jobs by the millisecond in which they finished.
  return state === 'completed' || state === 'failed' ? ids.sort() : ids
}

function randomOptions(random: SeededRandom, step: number): JobsOptions {
  return random.pick<JobsOptions>([
    {},
    { lifo: true },
    { attempts: 2 },
    { priority: 1 + random.integer(3) },
    { delay: (step + 1) * hour },
    { jobId: random.pick(['a', 'b']) },
    { deduplication: { id: 'once' } },
    { removeOnComplete: true, removeOnFail: true },
  ])
}

function randomCall(
  queue: Queue,
  worker: Worker,
  random: SeededRandom,
  { step, jobs }: { step: number; jobs: string[][] },
): Call {
  const options = randomOptions(random, step)
  const priority = random.integer(3)
  const idIn = (...wanted: (typeof states)[number][]): string => {
    const ids = wanted.flatMap((state) => jobs[states.indexOf(state)] ?? [])
    return random.pick(ids.length > 0 && random.chance(0.85) ? ids : [...jobs.flat(), 'none'])
  }
  const onJob = (name: string, id: string, call: (job: Job) => Promise<unknown>): Call => [
    `${name} ${id}`,
    () => queue.getJob(id).then((job) => (job === undefined ? 'missing' : call(job))),
  ]

  const add: Call = [`add ${JSON.stringify(options)}`, async () => (await queue.add('mail', { step }, options)).id]
  const take: Call = ['take', async () => (await worker.getNextJob(token, { block: false }))?.id ?? 'none']

  return random.pick<Call>([
    ...[add, add, add, add, take, take, take],
    onJob('complete', idIn('active'), (job) => job.moveToCompleted(step, token, false).then(() => undefined)),
    onJob('fail', idIn('active'), (job) => job.moveToFailed(new Error('failed'), token, false).then(() => undefined)),
    onJob('read', idIn(...states), async (job) => {
      const { data, attemptsMade, returnvalue, failedReason, progress } = job as Job<unknown, unknown>
      return [await job.getState(), data, attemptsMade, returnvalue, failedReason, progress]
    }),
    random.pick<Call>([
      onJob('retry', idIn('failed'), (job) => job.retry()),
      onJob('promote', idIn('delayed'), (job) => job.promote()),
      onJob('remove', idIn(...states), (job) => job.remove()),
    ]),
    random.pick<Call>([
      onJob(`changePriority to ${priority} of`, idIn('waiting', 'prioritized'), (job) => job.changePriority({ priority })),
      onJob('changeDelay', idIn('delayed'), (job) => job.changeDelay((step + 1) * hour)),
      onJob('updateData', idIn(...states), (job) => job.updateData({ step })),
      onJob('updateProgress', idIn(...states), (job) => job.updateProgress(step)),
      onJob('log', idIn(...states), (job) => job.log('line')),
    ]),
    random.pick<Call>([
      ['pause', () => queue.pause()],
      ['resume', () => queue.resume()],
      ['resume', () => queue.resume()],
      ['drain', () => queue.drain()],
      ['count', () => queue.count()],
    ]),
  ])
}
