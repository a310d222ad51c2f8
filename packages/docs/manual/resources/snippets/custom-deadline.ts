import assert from 'node:assert/strict'
import { defineResource, DistributedJobQueue, table } from '@copycat/all'
import { StateMachineTester, TestCluster } from '@copycat/testing'

// #region deadline
const Invoices = defineResource({
  name: 'invoices',
  state: { owed: table<number>() },
  uses: { reminders: { path: '/reminders', type: DistributedJobQueue<{ id: string }> } },
  timers: { overdue: (c, id) => c.uses.reminders.add({ id }) },
  commands: {
    issue(c, { id, amount }: { id: string; amount: number }) {
      c.state.owed.set(id, amount)
      c.timers.overdue.set(id, { after: 60_000 })
    },
    pay(c, id: string) {
      c.state.owed.delete(id)
      c.timers.overdue.cancel(id)
    },
  },
})
// #endregion deadline

await using cluster = await TestCluster.open({ resources: [Invoices, DistributedJobQueue] })
const copycat = await cluster.client()
const reminders = await copycat.create('/reminders', DistributedJobQueue<{ id: string }>)
const invoices = await copycat.create('/invoices', Invoices)

const reminded: string[] = []
await reminders.work((job) => void reminded.push(job.data.id))

await invoices.issue({ id: 'late', amount: 100 })
await invoices.issue({ id: 'punctual', amount: 100 })
await invoices.pay('punctual')

await cluster.advance(70_000)
assert.deepEqual(reminded, ['late'])

// A test of the definition alone sees the same write.
const writes: unknown[] = []
const tester = new StateMachineTester(Invoices.stateMachine((write) => writes.push(write)))
tester.register().submit(Invoices.command('issue', { id: 'late', amount: 100 }))
tester.advance(60_000)
assert.deepEqual(writes, [{ path: '/reminders', method: 'add', args: [{ id: 'late' }] }])
