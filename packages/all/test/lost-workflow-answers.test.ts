import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { DistributedJobQueue, type JobHandler } from '../src/index.ts'

/** A cluster with a worker, a job that is as far as it can get, and an operator with a client of their own. */
async function open(handler: JobHandler<string, unknown>) {
  const cluster = await TestCluster.open({ resources: [DistributedJobQueue] })
  onTestFinished(() => cluster.close())
  const service = await cluster.client()
  const flows = await service.create('/flows', DistributedJobQueue<string>)
  const operator = await cluster.client()
  const operated = await operator.create('/flows', DistributedJobQueue<string>)

  await flows.work(handler)
  const { id } = await flows.add('root')
  await cluster.advance(500)

  /** Cuts the operator off before the leader can commit the call, lets it take effect, and kills that leader. */
  async function withLostAnswer<T>(call: () => Promise<T>, expectEffect: () => Promise<void>): Promise<T> {
    const leader = await cluster.leader()
    const followers = cluster.members.filter((member) => member !== leader)
    for (const follower of followers) cluster.pause(follower)
    let isAnswered = false
    const answer = call().finally(() => (isAnswered = true))

    await cluster.advance(1)
    cluster.partition(cluster.members, [operator])
    for (const follower of followers) cluster.resume(follower)
    await cluster.advance(200)
    await expectEffect()
    await cluster.kill(leader)
    expect(isAnswered).toBe(false)

    cluster.heal()
    const result = await cluster.until(answer)
    await cluster.advance(2_000)
    return result
  }

  return { flows, operated, id, withLostAnswer }
}

describe("if the leader's answer is lost in a leader change", () => {
  it.each([{}, { step: 'staging' }])('a message with %o answers only one wait', async (options) => {
    const { flows, operated, id, withLostAnswer } = await open(async (job) => {
      for (const stage of ['staging', 'production']) await job.waitForMessage(stage, 'approve')
    })
    const expectSecondWait = async (): Promise<void> => {
      const { waitsFor, unreadMessages } = (await flows.get(id))!
      expect({ step: waitsFor?.step, unreadMessages }).toEqual({ step: 'production', unreadMessages: undefined })
    }

    const sent = await withLostAnswer(() => operated.send(id, 'approve', undefined, options), expectSecondWait)

    expect(sent).toEqual({ id, isNew: true })
    await expectSecondWait()
  })

  it("a parent's cancel says that it has worked, and runs each clean-up once", async () => {
    const undone: string[] = []
    const { flows, operated, id, withLostAnswer } = await open(async (job) => {
      if (job.data.startsWith('undo')) return undone.push(job.data)

      await job.addCleanup('undo', { data: `undo ${job.data}` })
      if (job.data === 'root') await job.addChildren('add', [{ data: 'a' }, { data: 'b' }])
      return job.waitForMessage('never', 'never')
    })
    const expectCancelled = async (): Promise<void> => {
      expect(await flows.counts()).toMatchObject({ cancelled: 3, completed: 3, delayed: 0, waiting: 0, active: 0 })
      expect(undone.toSorted()).toEqual(['undo a', 'undo b', 'undo root'])
    }

    expect(await withLostAnswer(() => operated.cancel(id), expectCancelled)).toBe(true)
    await expectCancelled()
  })
})
