import { settled } from '@copycat/resource-manager/test/worlds'
import { expect, it } from 'vitest'
import { openShop, type Party, type Shop } from '../shop.ts'

/** Starts a worker in a process for which the kernel says that the processes in `exited` are gone. */
async function startProcess(shop: Shop, scope: string, self: string, exited: string[] = []) {
  const party = await shop.party()
  Object.assign(party.client, { localProcesses: () => ({ scope, self, hasExited: (id: string) => exited.includes(id) }) })
  return { ...party, ...(await party.manualWorker()) }
}

function setConnected({ cluster }: Shop, { client }: Party, isConnected: boolean): void {
  cluster.runtime.connectionChanged!(client.sessionId, isConnected, { index: ++cluster.index, time: cluster.time })
}

async function passInSteps(shop: Shop, millis: number): Promise<void> {
  for (let passed = 0; passed < millis; passed += 500) await shop.pass(500)
}

it.each([true, false])('the jobs of an exited process restart with its successor (session ended: %s)', async (hasEnded) => {
  const { shop, queue } = await openShop()
  const old = await startProcess(shop, 'machine', '1')
  const { id } = await queue.add('a')
  await settled()
  if (hasEnded) old.client.end('expired', true)
  else {
    setConnected(shop, old, false)
    await shop.pass(2_000)
  }

  const successor = await startProcess(shop, 'machine', '2', ['1'])
  await shop.pass(1)

  expect(successor.started()).toEqual(['a'])
  expect(await queue.get(id)).toMatchObject({ attemptsMade: 1, interruptions: 1 })
  expect(await queue.counts()).toMatchObject({ workers: 1 })
})

it.each([
  { why: 'is only frozen', scope: 'machine', exited: [] },
  { why: 'ran on another machine', scope: 'elsewhere', exited: ['1'] },
])('a process that $why keeps its jobs for its lockDuration', async ({ scope, exited }) => {
  const { shop, queue } = await openShop()
  const old = await startProcess(shop, scope, '1')
  await queue.add('a')
  await settled()
  old.client.end('expired', true)

  const successor = await startProcess(shop, 'machine', '2', exited)
  await shop.pass(29_999)
  expect(successor.started()).toEqual([])

  await shop.pass(1)
  expect(successor.started()).toEqual(['a'])
})

it.each([2, 3])('a connected worker on a cloned machine keeps its jobs at revision %i', async (revision) => {
  const { shop, queue } = await openShop(revision)
  const twin = await startProcess(shop, 'machine', '1')
  await queue.add('a')
  await settled()

  const other = await startProcess(shop, 'machine', '2', ['1'])
  await passInSteps(shop, 10_000)

  expect({ started: other.started(), isAborted: twin.runs[0]!.job.signal.aborted }).toEqual({ started: [], isAborted: false })
})

it('a worker on a cloned machine keeps its jobs while a new leader has yet to hear of it', async () => {
  const { shop, queue } = await openShop()
  const twin = await startProcess(shop, 'machine', '1')
  await queue.add('a')
  await settled()

  setConnected(shop, twin, false)
  const other = await startProcess(shop, 'machine', '2', ['1'])
  await passInSteps(shop, 1_500)
  setConnected(shop, twin, true)
  await passInSteps(shop, 10_000)

  expect(other.started()).toEqual([])
})

it('the jobs of an exited process restart if the cluster notices its lost connection only later', async () => {
  const { shop, queue } = await openShop()
  const old = await startProcess(shop, 'machine', '1')
  await queue.add('a')
  const successor = await startProcess(shop, 'machine', '2', ['1'])

  setConnected(shop, old, false)
  await passInSteps(shop, 2_500)
  await shop.pass(1)

  expect(successor.started()).toEqual(['a'])
})

it('the queue knows the process of a worker that has registered again in a new session', async () => {
  const { shop, queue } = await openShop()
  const old = await startProcess(shop, 'machine', '1')
  old.client.end('expired', true)
  old.client.recover()
  await settled()
  await queue.add('a')
  await settled()
  expect(old.started()).toEqual(['a'])
  setConnected(shop, old, false)
  await shop.pass(2_000)

  const successor = await startProcess(shop, 'machine', '2', ['1'])
  await shop.pass(1)

  expect(successor.started()).toEqual(['a'])
})

it('aborting the signal of work() closes the worker, and lets its handlers finish', async () => {
  const { queue, manualWorker } = await openShop()
  const stop = new AbortController()
  const { worker, runs } = await manualWorker(1, { signal: stop.signal })
  await queue.addBulk([{ data: 'a' }, { data: 'b' }])
  await settled()

  stop.abort()
  await runs[0]!.succeed()

  expect(worker.isOpen).toBe(false)
  expect(await queue.counts()).toMatchObject({ completed: 1, waiting: 1, workers: 0 })
})
