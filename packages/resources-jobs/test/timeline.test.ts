import { describe, expect, it } from 'vitest'
import { day, startWorkflow, waitToGo } from './workflow.ts'

describe('an unread message', () => {
  it('has the time at which it was sent, until its job has finished', async () => {
    const { shop, queue, id, job } = await startWorkflow(waitToGo)
    const { since } = await job()
    for (const name of ['first', 'second']) {
      await shop.pass(day)
      await queue.send(id, name)
    }

    expect((await job()).messages?.map(({ sentAt }) => Math.round((sentAt! - since) / day))).toEqual([1, 2])

    await queue.send(id, 'go')
    expect((await job()).messages).toEqual([{ name: 'first' }, { name: 'second' }])
  })
})
