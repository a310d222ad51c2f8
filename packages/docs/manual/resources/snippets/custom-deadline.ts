import assert from 'node:assert/strict'
import { defineResource, DistributedJobQueue, table } from '@copycat/all'
import { TestCluster } from '@copycat/testing'

const Invoices = defineResource({
  name: 'invoices',
  state: { owed: table<number>() },
  commands: {
    issue: (c, { id, amount }: { id: string; amount: number }) => void c.state.owed.set(id, amount),
    pay: (c, id: string) => void c.state.owed.delete(id),
    addLateFee(c, id: string) {
      const amount = c.state.owed.get(id)
      if (amount !== undefined) c.state.owed.set(id, amount + 5)
    },
  },
  queries: { owed: (c, id: string) => c.state.owed.get(id) },
})

await using cluster = await TestCluster.open({ resources: [Invoices, DistributedJobQueue] })
const copycat = await cluster.client()
const invoices = await copycat.create('/invoices', Invoices)
const deadlines = await copycat.create('/deadlines', DistributedJobQueue<string>)

// #region deadline
const issue = (id: string, amount: number, dueIn: number) =>
  copycat.transaction((t) => {
    t.on(invoices).issue({ id, amount })
    t.on(deadlines).add(id, { delay: dueIn })
  })

await deadlines.work((job) =>
  copycat.transaction((t) => {
    t.on(invoices).addLateFee(job.data)
    t.on(deadlines).complete(job)
  }),
)
// #endregion deadline

await issue('late', 100, 60_000)
await issue('punctual', 100, 60_000)
await invoices.pay('punctual')

await cluster.advance(50_000)
assert.equal(await invoices.owed('late'), 100)

await cluster.advance(120_000)
assert.equal(await invoices.owed('late'), 105)
assert.equal(await invoices.owed('punctual'), undefined)
