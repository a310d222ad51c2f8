import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { UnrecoverableError } from '../src/index.ts'
import { noJobsText, obstacles, queueLimitsOf, similarGroups, stopOutcome, visibleName } from '../src/internal.ts'
import { openShop } from './shop.ts'

const hour = 3_600_000

describe('a bulk change', () => {
  it('promotes only the jobs in the state that its filter names', async () => {
    const { queue, manualWorker } = await openShop()
    const worker = await manualWorker()
    await queue.addBulk([
      { data: 'retries', backoff: { delay: hour } },
      { data: 'later', delay: hour },
    ])
    await settled()
    await worker.runs[0]!.fail()

    expect(await queue.promoteAll({ state: 'retrying' })).toBe(1)
    expect(await queue.counts()).toMatchObject({ retrying: 0, delayed: 1 })
    await expect(queue.promoteAll({ state: 'failed' as never })).rejects.toThrow('must be one of delayed, retrying')
    await expect(queue.promoteAll({ state: undefined as never })).rejects.toThrow('must have a value')
  })

  it('spares the jobs that have come to match since they were counted', async () => {
    const { shop, queue } = await openShop()
    await queue.add('old')
    await shop.pass(1_000)
    await queue.add('young')
    const change = queue['~bulkChange']('clean', { state: 'waiting', age: 500 })

    const { count, extents } = await change.preview()
    await shop.pass(1_000)

    expect([count, await change.run(extents)]).toEqual([1, 1])
    expect(await queue.counts()).toMatchObject({ waiting: 1, cancelled: 1 })
  })
})

it('finds the groups that are failing, behind or paused', async () => {
  const { shop, queue } = await openShop()
  const namesOf = async (only: 'failing' | 'behind' | 'paused'): Promise<string> => {
    const { groups } = await queue.groups({ only })
    return groups.map(({ name }) => name).join('')
  }
  const add = (groups: string) => queue.addBulk(Array.from(groups, (group) => ({ data: '', group })))

  const worker = await queue.work(() => Promise.reject(new UnrecoverableError('no')))
  await Promise.allSettled((await add('abbbbbbcc')).map(({ id }) => queue.result(id)))
  await worker.close()
  for (const groups of ['zzzzzz', 'y', 'xz']) {
    await add(groups)
    await shop.pass(10)
  }
  await queue.pause({ group: 'y' })
  await queue.configureGroup('x', { concurrency: 1 })
  shop.restart()
  expect([await namesOf('failing'), await namesOf('behind'), await namesOf('paused')]).toEqual(['bca', 'zyx', 'y'])

  await queue.retryAll({ group: 'b' })
  await queue.clean({ state: 'waiting', group: 'z', age: 25 })
  await queue.resume({ group: 'y' })
  expect([await namesOf('failing'), await namesOf('behind'), await namesOf('paused')]).toEqual(['ca', 'yxzb', ''])
  await expect(queue.groups({ only: 'failing', after: 'a' })).rejects.toThrow('must be left out')
})

it('suggests the groups that a mistyped name may mean, among many', async () => {
  const { queue } = await openShop()
  const names = ['acme', 'Globex ', ...Array.from({ length: 900 }, (_, at) => `tenant-${1_000 + at}`)]
  await queue.addBulk(names.map((group) => ({ data: '', group })))
  const meant = { 'acme ': 'acme', ' ACME': 'acme', amce: 'acme', globex: 'Globex ', 'tenat-1789': 'tenant-1789' }

  for (const [typed, name] of Object.entries(meant)) expect(await similarGroups(queue, typed), typed).toHaveProperty('0', name)
  expect(await noJobsText(queue, 'acme ')).toBe("No group named 'acme␣' has jobs. Did you mean 'acme'?")
  expect(await noJobsText(queue, 'initech')).toBe("No group named 'initech' has jobs.")
})

it('says what keeps jobs from starting, and that a stopped job will fail', async () => {
  const { queue, manualWorker } = await openShop()
  await queue.pause({ group: 'a' })
  await queue.configure({ orderedGroups: true, groupConcurrency: 5, globalConcurrency: 9 })
  expect(await obstacles(queue, undefined)).toEqual(["No job of the paused group 'a' starts.", 'The queue has no worker.'])
  expect(queueLimitsOf(await queue.settings())).toEqual(['concurrency 9 in all', 'ordered groups, which run one job at a time'])

  await manualWorker()
  const { id } = await queue.add('once', { atMostOnce: true })
  await settled()
  expect(await obstacles(queue, ['b'])).toEqual([])

  await queue.requeue(id)
  expect(stopOutcome('requeue', await queue.get(id))).toMatch(/and then fails, because it is atMostOnce|is now failed/)
})

it('shows outer spaces and invisible characters in names, and leaves the rest alone', () => {
  const names = [' a b ', '  ', 'a\u00a0', 'a\u202eb\u200bc', '', 'é 語']

  expect(names.map(visibleName)).toEqual(['␣a b␣', '␣␣', String.raw`a\u00a0`, String.raw`a\u202eb\u200bc`, '', 'é 語'])
})
