import { DeterminismGuard, StateMachineExecutor } from '@copycat/executor'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Book } from './bookings.ts'

class Careless extends StateMachine {
  readonly state = { last: undefined as unknown }
  count = 0
  #count = 0

  configure(executor: Executor): void {
    executor.register(Book, ({ operation: { id }, session }) => {
      session.publish(id)
      this.#count += 1
      if (id === 'field') this.count += 1
      if (id === 'private field') this.state.last = this.#count
      if (id === 'function') this.state.last = { total: () => 1 }
    })
  }
}

it.each([
  ['field', 'changed Careless.count'],
  ['private field', 'produced a different state on a copy of Careless'],
  ['function', 'Careless.state.last.total cannot be written to a snapshot'],
])('a member that reports a %s still agrees with members that do not check', async (mistake, message) => {
  const cluster = new Cluster(memoryDisks(3), () => new Careless(), { logger: silentLogger })
  onTestFinished(() => cluster.close())

  const checking = new StateMachineExecutor(new Careless(), {
    determinismGuard: new DeterminismGuard(),
    createCopy: () => new Careless(),
  })

  await Promise.all([cluster.open(1, { stateMachine: checking }), cluster.open(2), cluster.open(3)])
  await cluster.time.sleep(2_000)
  const leader = await cluster.leader()
  if (leader.memberId !== 1) await leader.cluster.transferLeadership(1)

  const client = await cluster.client()
  await cluster.time.sleep(2_000)
  await client.submit(new Book('harmless', 1))
  await expect(client.submit(new Book(mistake, 1))).rejects.toThrow(message)

  await cluster.time.sleep(1_000)
  expect(cluster.allServers.map(({ status }) => status.failure)).toEqual([undefined, undefined, undefined])

  await client.submit(new Book('harmless', 1))
})
