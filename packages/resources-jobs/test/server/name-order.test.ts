// @module-tag heavy
import { StateMachineTester } from '@copycat/executor/testing'
import { SeededRandom } from '@copycat/utils/testing'
import { expect, it } from 'vitest'
import { ChangeGroup } from '../../src/formats/group-operations.ts'
import type { JobInput, JobRecord } from '../../src/formats/job-records.ts'
import { Add, Cancel, ChangeSettings } from '../../src/formats/operations.ts'
import { ListJobs } from '../../src/formats/retired/operations.ts'
import { noRateLimit } from '../../src/formats/settings.ts'
import { Finish, ReadAttempts, StartNamedWorker } from '../../src/formats/worker-operations.ts'
import type { JobState } from '../../src/index.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, startWorker } from '../samples.ts'
import { openShop } from '../shop.ts'

const names = ['a', 'b', 'cc', 'd']
const groups = ['g', 'h', 'i']
const seeds = Array.from({ length: 12 }, (_, seed) => seed)

/** A queue with one session, and random things to do with it. */
function openQueue(seed: number) {
  const random = SeededRandom.of(seed)
  const tester = new StateMachineTester(new JobQueueStateMachine())
  const session = tester.register()

  const list = (state: JobState): JobRecord[] =>
    session.submit(new ListJobs({ ...page(state), limit: 1_000 })).jobs.map(({ job }) => job)
  const pickJob = (): JobInput =>
    input({ name: random.pick(names), group: random.pick(['', ...groups]), priority: random.pick([0, 0, 0, 1]) })

  const add = (): unknown => session.submit(new Add([pickJob(), pickJob()]))
  const finish = (outcome: 'completed' | 'returned'): void => {
    const active = list('active')
    if (active.length > 0) session.submit(new Finish(report({ ...random.pick(active), outcome, error: '' })))
  }
  const cancel = (): unknown => session.submit(new Cancel(byId(random.pick([...list('waiting'), { id: 1 }]).id)))

  return { random, tester, session, list, add, finish, cancel }
}

/** The ids of the active jobs after each of some random calls. */
function historyOf(seed: number, workerNames?: readonly string[]): string[] {
  const { random, tester, session, list, add, finish, cancel } = openQueue(seed)
  const rateLimit = () => random.pick([noRateLimit, { max: 2, duration: 100 }])
  const calls = [
    ...[add, add, cancel, () => finish('returned'), () => tester.advance(40)],
    ...Array.from({ length: 4 }, () => () => finish('completed')),
    () => session.submit(new ChangeGroup({ group: random.pick(groups), isPaused: random.chance(0.3), rateLimit: rateLimit() })),
    () =>
      session.submit(
        new ChangeSettings(random.pick([{ groupConcurrency: random.pick([1, 2, 100]) }, { fairGroups: random.chance(0.5) }])),
      ),
  ]

  session.submit(new ChangeSettings({ orderedGroups: random.chance(0.25) }))
  for (let count = 0; count < 5; count++) add()
  const start = startWorker(1, 1 + random.integer(3))
  session.submit(workerNames === undefined ? start : new StartNamedWorker({ ...start.input, names: workerNames }))

  return Array.from({ length: 150 }, () => {
    random.pick(calls)()
    return list('active')
      .map(({ id }) => id)
      .join()
  })
}

it.each(seeds)('a worker with all names gets its jobs in the order of one with a single function: seed %i', (seed) => {
  expect(historyOf(seed, names)).toEqual(historyOf(seed))
})

it.each(seeds)('pools start the jobs that a search of all waiting ones would: seed %i', (seed) => {
  const { random, session, list, add, finish, cancel } = openQueue(seed)
  const pools = [['a'], ['b', 'cc'], ['cc']]
  const limit = random.pick([1, 2, 100])
  const settings = { groupConcurrency: limit, orderedGroups: random.chance(0.25), fairGroups: random.chance(0.5) }
  const paused = new Set<string>()

  // The queue is paused during each change, and then lets one more job start.
  const change = (isPaused: boolean): unknown =>
    session.submit(new ChangeSettings({ isPaused, globalConcurrency: list('active').length + 1 }))
  session.submit(new ChangeSettings({ ...settings, isPaused: true }))
  for (let count = 0; count < 5; count++) add()
  for (const [number, taken] of pools.entries())
    session.submit(new StartNamedWorker({ ...startWorker(number + 1).input, names: taken }))

  const togglePause = (): void => {
    const group = random.pick(groups)
    if (!paused.delete(group)) paused.add(group)
    session.submit(new ChangeGroup({ group, isPaused: paused.has(group) }))
  }
  const complete = (): void => finish('completed')
  const workerNumbers = new Map<number, number>()

  for (let round = 0; round < 120; round++) {
    random.pick([add, add, cancel, togglePause, complete, complete, complete, complete])()
    const active = list('active')
    const waiting = list('waiting').sort((a, b) => a.spec.priority - b.spec.priority)

    const busy = active.map(({ id }) => workerNumbers.get(id))
    const free = pools.filter((_, index) => !busy.includes(index + 1)).flat()
    const isOpen = ({ id, spec: { group } }: JobRecord): boolean => {
      if (group === '') return true

      const running = active.filter(({ spec }) => spec.group === group).length
      if (paused.has(group) || running >= (settings.orderedGroups ? 1 : limit)) return false
      return !settings.orderedGroups || waiting.find(({ spec }) => spec.group === group)!.id === id
    }
    const startable = waiting.filter((job) => free.includes(job.spec.name) && isOpen(job))

    change(false)
    const started = list('active').find(({ id }) => !active.some((job) => job.id === id))
    change(true)

    // Turns decide between the groups of a priority, which the other tests cover.
    const rivals = startable.filter(({ spec }) => spec.group === started?.spec.group)
    expect(started?.spec.priority).toBe(startable[0]?.spec.priority)
    expect(started?.id).toBe(rivals[0]?.id)
    if (started === undefined) continue

    const number = pools.findIndex((_, index) =>
      session.submit(new ReadAttempts({ origin: 1, number: index + 1 }))!.some(({ id }) => id === started.id),
    )
    expect(pools[number]).toContain(started.spec.name)
    workerNumbers.set(started.id, number + 1)
  }
})

it('with fairGroups, a group has one turn in a pool, whatever its names are and whatever waits before them', async () => {
  const { queue } = await openShop()
  const started: string[] = []
  await queue.configure({ fairGroups: true })
  await queue.addBulk(['untaken', 'a', 'b', 'a', 'b'].map((name) => ({ data: `g${name}`, name, group: 'g' })))
  await queue.addBulk(['untaken', 'a', 'a'].map((name) => ({ data: `h${name}`, name, group: 'h' })))
  const { id } = await queue.add('last', { name: 'a', priority: 1 })

  const handler = ({ data }: { data: string }): unknown => started.push(data)
  await queue.work({ a: handler, b: handler })
  await queue.result(id)

  expect(started.join(' ')).toBe('ga ha gb ha ga gb last')
})
