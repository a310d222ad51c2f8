import assert from 'node:assert/strict'
import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, TestCluster } from '@copycat/testing'
// #region office
import { defineResource } from '@copycat/all'
import { z } from 'zod'

const TicketOffice = defineResource({
  name: 'ticket-office',
  state: { last: 0 },
  input: { take: z.int().min(1).max(10) },
  commands: {
    take(c, count) {
      c.state.last += count
      return c.state.last - count + 1
    },
  },
})
// #endregion office

await using cluster = await TestCluster.open({ resources: [TicketOffice] })
const copycat = await cluster.client()

// #region use
const office = await copycat.create('/office', TicketOffice)
console.log(await office.take(2), await office.take(1)) // 1 3
// #endregion use

await assert.rejects(office.take(undefined as never), { code: 'COPYCAT_INVALID_INPUT' })
assert.equal(await office.take(1), 4)

// #region test
const client = new ResourceClient(new StateMachineClient(new ResourceManager([TicketOffice])))
const tested = await client.create('/office', TicketOffice)
assert.equal(await tested.take(10), 1)
await assert.rejects(tested.take(11), { code: 'COPYCAT_INVALID_INPUT', outcome: 'not-applied' })
// #endregion test
