import { ResourceClient } from '@copycat/core'
import { StateMachineExecutor } from '@copycat/executor'
import { createFixture, Unsubscribe } from '@copycat/resource-manager/testing'
import { describe, expect, it } from 'vitest'
import { allResources, DistributedMap } from '../src/index.ts'

/**
 * The commands that are accepted while the disks are nearly full, and then all other operations. Queries are always accepted.
 *
 * A command is accepted if it removes something, or makes it possible to remove something. Arithmetic on a number does not make
 * the state larger either. But it could go on for ever, and would use up the last room for the log.
 */
const operations: Readonly<Record<string, readonly [freeing: string, others: string]>> = {
  'atomic-long': ['', 'add compareAndSet get set'],
  'atomic-value': [
    'endSubscriptions expire resume unsubscribe',
    'compareAndSet get getAndSet getVersioned set setIfVersion subscribe',
  ],
  'id-generator': ['', 'takeBlock'],
  map: [
    'clear endSubscriptions expire remove removeIfVersion removeKey removeValue resume unsubscribe',
    'changes containsKey containsValue get getAll getVersioned page put putAll putIfAbsent putIfVersion replace replaceValue'
      + ' searchValue size subscribe',
  ],
  'multi-map': [
    'clear endSubscriptions expire remove removeAllOf removeIfVersion removeKey removeValue resume unsubscribe',
    'changes containsKey containsValue countOf get getAll getVersioned page pairsOf put putAll putIfAbsent putIfVersion'
      + ' replace replaceAllOf replaceValue searchValue size subscribe',
  ],
  queue: ['clear poll resume stopWaiting take', 'awaitItem isWaiting offer peek size'],
  set: [
    'clear endSubscriptions expire remove removeIfVersion removeKey removeValue resume unsubscribe',
    'changes containsKey containsValue get getAll getVersioned page put putAll putIfAbsent putIfVersion replace replaceValue'
      + ' searchValue size subscribe',
  ],
  'sorted-map': [
    'clear endSubscriptions expire remove removeIfVersion removeKey removeKeys removeRange removeValue resume unsubscribe',
    'changes containsKey containsValue get getAll getVersioned page put putAll putIfAbsent putIfVersion range replace'
      + ' replaceValue searchValue size subscribe',
  ],
  'job-queue': [
    'cancel configure finish remove requeue stopWorker unschedule wake wakeAtDate withdraw',
    'add assignment attempts awaitEnd counts findKey finishWithResult get getSchedule isActive list progress retry runSchedules'
      + ' schedule schedules settings step work',
  ],
  barrier: ['leave resume', 'arrive hasArrived setParties state'],
  'count-down-latch': ['countDown leave resume', 'await getCount isWaiting trySetCount'],
  group: ['endSubscriptions leave resume unsubscribe', 'join members subscribe'],
  'leader-election': [
    'endSubscriptions release resume unsubscribe waitOver',
    'acquire addPermits holders isPending permits setPermits subscribe waiting',
  ],
  lock: ['release resume waitOver', 'acquire addPermits holders isPending permits setPermits waiting'],
  'rate-limiter': ['expire reset returnTokens', 'takeTokens'],
  'read-write-lock': ['release resume waitOver', 'acquire addPermits holders isPending permits setPermits waiting'],
  semaphore: ['release resume waitOver', 'acquire addPermits holders isPending permits setPermits waiting'],
  topic: ['endSubscriptions unsubscribe', 'publish subscribe'],
}

function namesOf(type: (typeof allResources)[number], allowedOverQuota: boolean): string {
  const executor = new StateMachineExecutor(type.stateMachine())
  const isWanted = (name: string): boolean => {
    const bytes = Uint8Array.from([name.length, ...Buffer.from(name)])
    return (executor.allowedOverQuota(bytes, 0, bytes.length) === true) === allowedOverQuota
  }
  return executor.operations.filter(isWanted).sort().join(' ')
}

describe('while the disks are nearly full', () => {
  it.each(allResources.map((type) => [type.type, type] as const))(
    'a %s accepts what frees space, and nothing else',
    (name, type) => {
      expect([namesOf(type, true), namesOf(type, false)]).toEqual(operations[name])
    },
  )
})

it('only what an instance needs to start, or to work off a backlog, may use the reserve', () => {
  const names = allResources.flatMap((type) => {
    const executor = new StateMachineExecutor(type.stateMachine())
    return executor.operations.filter((name) => {
      const bytes = Uint8Array.from([name.length, ...Buffer.from(name)])
      return executor.growthOf(bytes, 0, bytes.length)[0]?.mayUseReserve === true
    })
  })
  expect([...new Set(names)].sort()).toEqual([
    'awaitEnd',
    'finishWithResult',
    'retry',
    'schedule',
    'step',
    'subscribe',
    'takeTokens',
    'work',
  ])
})

it('P3: a command that is always accepted leaves no note of its session, also in a transaction', async () => {
  class OpenMap extends DistributedMap<string, number> {
    unsubscribe(): Promise<void> {
      return this.submitDecoded(new Unsubscribe(1), () => undefined, undefined)
    }
  }
  const { cluster, parties } = await createFixture(OpenMap, 50)
  const memoryBytes = (): number => {
    const count = cluster.runtime.countMemory!(false)
    let step = count.next()
    while (step.done !== true) step = count.next()
    return step.value
  }
  await parties[0]!.resource.set('key', 1)
  const before = memoryBytes()
  let most = before
  for (const { resource, client } of parties) {
    await resource.unsubscribe()
    await new ResourceClient(client).transaction((tx) => tx.on(resource).delete('other'))
    most = Math.max(most, memoryBytes())
  }
  expect(most).toBe(before)
})
