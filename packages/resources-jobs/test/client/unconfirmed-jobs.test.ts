import { ForbiddenError } from '@copycat/protocol'
import { settled } from '@copycat/resource-manager/test/worlds'
import type { StateMachineClient } from '@copycat/resource-manager/testing'
import { ClosedError } from '@copycat/utils'
import { describe, expect, it, vi } from 'vitest'
import { openShop } from '../shop.ts'

async function runThreeJobs() {
  const { client, copycat, queue, warnings, manualWorker } = await openShop()
  const { runs } = await manualWorker(3)
  await queue.addBulk(['a', 'b', 'c'].map((data) => ({ data })))
  await settled()

  return { client, copycat, queue, runs, warnings }
}

/** Starts a drain. The cluster answers none of the client's commands before `answer` is called. */
function drainInOutage(client: StateMachineClient) {
  let resume!: () => void
  const outage = new Promise<void>((resolve) => (resume = resolve))
  const submit = client.submitCommand.bind(client)
  vi.spyOn(client, 'submitCommand').mockImplementation(async (write, decode) => {
    await outage
    if (client.isClosed) throw new ClosedError('the client is closed')

    return submit(write, decode)
  })

  const answer = (): Promise<void> => {
    resume()
    return settled()
  }

  const close = (): Promise<void> => {
    client.end('closed')
    return answer()
  }

  client.drain()
  return { answer, close }
}

/** A draining client with three running jobs, whose commands the cluster doesn't answer. */
async function drainWithoutMajority() {
  const running = await runThreeJobs()
  return { ...running, ...drainInOutage(running.client) }
}

describe('a drain without a majority', () => {
  it('warns once, with the queue and the number of finished jobs', async () => {
    const { runs, warnings, close } = await drainWithoutMajority()
    for (const run of runs) await run.succeed()

    await close()

    expect(warnings).toEqual([expect.stringContaining("3 finished jobs in '/jobs'")])
  })

  it('warns without waiting for handlers that still run, and not again when they return', async () => {
    const { runs, warnings, close } = await drainWithoutMajority()
    await runs[0]!.succeed('a result')

    await close()
    expect(warnings).toEqual([expect.stringContaining("1 finished job in '/jobs'")])

    await runs[1]!.succeed()
    expect(warnings).toHaveLength(1)
  })

  it('counts a job that has failed', async () => {
    const { runs, warnings, close } = await drainWithoutMajority()
    await runs[0]!.fail()

    await close()

    expect(warnings.at(-1)).toContain('1 finished job')
  })

  it('counts a job whose transaction was about to complete it', async () => {
    const { copycat, queue, runs, warnings, close } = await drainWithoutMajority()
    const run = runs[0]!
    await run.succeed(copycat.transaction((t) => [t.on(queue).complete(run.job)]))

    await close()

    expect(warnings).toEqual([expect.stringContaining('1 finished job')])
  })

  it('does not count a job that a transaction has completed, although its handler still runs', async () => {
    const { client, copycat, queue, runs, warnings } = await runThreeJobs()
    await copycat.transaction((t) => [t.on(queue).complete(runs[0]!.job)])

    const { close } = drainInOutage(client)
    await runs[1]!.succeed()
    await close()

    expect(warnings).toEqual([expect.stringContaining("1 finished job in '/jobs'")])
  })

  it('does not count jobs that their signal has stopped', async () => {
    const { runs, warnings, close } = await drainWithoutMajority()

    await close()
    for (const run of runs) await run.fail(run.job.signal.reason)

    expect(warnings).toEqual([])
  })

  it('stays silent if the majority returns in time', async () => {
    const { runs, warnings, answer, close } = await drainWithoutMajority()
    for (const run of runs) await run.succeed()

    await answer()
    await close()

    expect(warnings).toEqual([])
  })
})

describe('a client that is still open', () => {
  it('does not warn of unconfirmed jobs when the cluster rejects a report', async () => {
    const { client, runs, warnings } = await runThreeJobs()
    client.failNext(new ForbiddenError('not now'))

    await runs[0]!.succeed()

    expect(warnings).toEqual([expect.stringContaining("a worker for '/jobs' is closing")])
  })
})
