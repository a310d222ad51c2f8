import { ResourceClient } from '@copycat/core'
import { OverloadedError, QuotaError } from '@copycat/protocol'
import { createFixture, type StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { AbortedError, ClosedError, type Listener, silentLogger } from '@copycat/utils'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { DistributedLeaderElection } from '../src/index.ts'
import { drain, settled } from '@copycat/resource-manager/test/worlds'

/** An election of this client, and the errors that it logs. */
async function withLog(
  client: StateMachineClient,
): Promise<{ readonly election: DistributedLeaderElection; readonly errors: unknown[] }> {
  const errors: unknown[] = []
  const logger = { ...silentLogger, error: (_message: string, error: unknown) => void errors.push(error) }
  return { election: await new ResourceClient(client, new Serializer(), logger).create('/it', DistributedLeaderElection), errors }
}

describe('DistributedLeaderElection', () => {
  it('elects candidates in the order in which they came, each with a higher epoch (Z5)', async () => {
    const { parties } = await createFixture(DistributedLeaderElection, 3)
    const won: (readonly [party: number, epoch: number])[] = []

    for (const [at, { resource }] of parties.entries()) await resource.onElection((epoch) => won.push([at, epoch]))
    for (let round = 0; round < 7; round++) {
      await settled()
      expect(won).toHaveLength(round + 1)

      const [party, epoch] = won.at(-1)!
      expect(party).toBe(round % 3)
      expect(await parties[1]!.resource.isLeader(epoch)).toBe(true)
      expect(await parties[1]!.resource.leader()).toEqual({ epoch, session: parties[party]!.client.session, data: undefined })

      await parties[party]!.resource.resign()
      expect(await parties[1]!.resource.isLeader(epoch)).toBe(false)
    }

    const epochs = won.map(([, epoch]) => epoch)

    expect(epochs).toEqual([...new Set(epochs)].sort((a, b) => a - b))
  })

  it('says who leads, with the data of the candidate, and emits each change', async () => {
    const { parties } = await createFixture(DistributedLeaderElection<{ readonly host: string }>, 3)
    const [one, other, third] = parties.map(({ resource }) => resource)
    const reported: unknown[] = []
    const listener = await third!.onChange((leader) => reported.push(leader))

    const leadership = await one!.campaign({ data: { host: 'a' } })
    const first = { epoch: leadership.epoch, session: parties[0]!.client.session, data: { host: 'a' } }
    expect(await third!.leader()).toEqual(first)

    const epochs: number[] = []
    await other!.onElection((epoch) => epochs.push(epoch), { data: { host: 'b' } })
    await leadership.resign()
    await settled()

    const second = { epoch: epochs[0], session: parties[1]!.client.session, data: { host: 'b' } }
    expect(await third!.leader()).toEqual(second)

    parties[1]!.client.end('expired')
    await settled()
    expect(reported).toEqual([first, second, undefined])

    await third!.campaign()
    await settled()
    expect(reported.at(-1)).toMatchObject({ session: parties[2]!.client.session, data: undefined })

    listener.close()
    expect(await third!.leader()).toMatchObject({ data: undefined })
  })

  it('ends the listeners of a deleted election', async () => {
    const { parties } = await createFixture(DistributedLeaderElection, 2)
    const reported: string[] = []

    await parties[0]!.resource.onChange(() => reported.push('changed'), { onDelete: () => reported.push('deleted') })
    await parties[0]!.resource.campaign()
    await parties[1]!.copycat.delete('/it', { force: true })
    await settled()

    expect(reported).toEqual(['changed', 'deleted'])
  })

  it('runs the job of the leader once at a time, and elects the candidate again only after the job has ended', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const jobs: { readonly signal: AbortSignal; readonly end: () => void }[] = []
    const job = (_epoch: number, signal: AbortSignal): Promise<void> =>
      new Promise((end) => {
        jobs.push({ signal, end })
      })

    await one.resource.onElection(job)
    await settled()
    expect(jobs.map(({ signal }) => signal.aborted)).toEqual([false])

    one.client.suspend()
    await settled()

    one.client.end('expired')
    one.client.recover()
    await settled()
    expect(jobs.map(({ signal }) => signal.aborted)).toEqual([true])
    expect(await other.resource.leader()).toBeUndefined()

    jobs[0]!.end()
    await settled()
    expect(jobs.map(({ signal }) => signal.aborted)).toEqual([true, false])
    expect(await other.resource.leader()).toMatchObject({ session: one.client.session })

    await one.resource.resign()
    await settled()
    expect(jobs.map(({ signal }) => signal.aborted)).toEqual([true, true])
    expect(await other.resource.leader()).toBeUndefined()
  })

  it('does not register a candidate again whose listener was closed while it was busy', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!

    let end = (): void => undefined
    const candidacy = await one.resource.onElection(
      () =>
        new Promise<void>((resolve) => {
          end = resolve
        }),
    )
    await settled()

    candidacy.close()
    end()
    await settled()

    expect(await other.resource.leader()).toBeUndefined()
  })

  it('removes a candidate whose listener is closed, whether it waits or leads', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const won: string[] = []
    const first = await one.resource.onElection(() => won.push('first'))
    const second = await one.resource.onElection(() => won.push('second'))

    await other.resource.onElection(() => won.push('third'))
    second.close()
    await settled()
    first.close()
    await settled()

    expect(won).toEqual(['first', 'third'])
    await expect(one.resource.resign()).rejects.toMatchObject({ code: 'COPYCAT_NOT_HELD', outcome: 'not-applied' })
  })

  it('reports a lost leadership before another candidate is elected, and keeps the candidate', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const reported: string[] = []
    one.resource.onLoss((epoch) => reported.push(`lost ${epoch > 0}`))

    await one.resource.onElection(() => reported.push('one'))
    await settled()
    await other.resource.onElection(() => reported.push('other'))
    one.client.suspend()
    expect(reported).toEqual(['one', 'lost true'])

    await settled()
    expect(reported).toEqual(['one', 'lost true', 'other'])

    await other.resource.resign()
    await settled()
    expect(reported).toEqual(['one', 'lost true', 'other', 'one'])
  })

  it('keeps its candidates in a new session, after all others', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const reported: string[] = []

    await one.resource.onElection(() => reported.push('one'))
    await other.resource.onElection(() => reported.push('other'))
    await settled()
    one.client.end('expired')
    await settled()

    one.client.recover()
    await settled()
    other.client.end('closed')
    await settled()
    expect(reported).toEqual(['one', 'other', 'one'])

    const leader = await one.resource.leader()
    expect(leader?.session).toBe(one.client.session)
  })

  it('keeps its candidates in a new session although the cluster is overloaded at first', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    let won = 0

    await one.resource.onElection(() => won++)
    await settled()
    one.client.end('expired')
    await settled()

    one.client.failNext(new OverloadedError('on purpose'))
    one.client.recover()
    await settled()

    expect(won).toBe(2)
  })

  it('keeps its candidates in a new session although the cluster is over quota for a while', async () => {
    const { cluster, parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    let won = 0

    await one.resource.onElection(() => won++)
    await settled()
    one.client.end('expired')
    await settled()

    one.client.failNext(new QuotaError('on purpose'))
    one.client.recover()
    await settled()
    cluster.advance(1_000)
    await settled()

    expect(won).toBe(2)
  })

  it('does not register a candidate again that was closed while the cluster was overloaded', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const candidacy = await one.resource.onElection(() => undefined)
    await settled()

    one.client.end('expired')
    await settled()

    one.client.failNext(new OverloadedError('on purpose'))
    one.client.recover()
    candidacy.close()
    await settled()

    expect(await other.resource.leader()).toBeUndefined()
  })

  it('keeps a leader that has missed events, and registers it only once', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const reported: string[] = []

    await one.resource.onElection(() => reported.push('one'))
    await settled()

    await other.resource.onElection(() => reported.push('other'))
    one.client.miss(true)
    one.client.miss(false)
    other.client.miss(true)
    other.client.miss(false)
    await settled()

    await one.resource.resign()
    await settled()
    await other.resource.resign()
    await settled()

    expect(reported).toEqual(['one', 'other', 'one'])
  })

  it('calls onDelete of each candidate once, also if it missed the event, but not of a closed one', async () => {
    const { parties } = await createFixture(DistributedLeaderElection, 3)
    const one = parties[0]!
    const other = parties[1]!
    const third = parties[2]!
    const reported: string[] = []
    const stand = (party: typeof one, name: string): Promise<Listener> =>
      party.resource.onElection(() => reported.push(`${name} won`), { onDelete: () => reported.push(`${name} ended`) })

    await stand(one, 'leader')
    await stand(other, 'waiting')
    await stand(third, 'missing')

    const withdrawn = await stand(other, 'withdrawn')
    withdrawn.close()
    await settled()

    third.client.miss(true)
    await other.copycat.delete('/it', { force: true })
    await settled()
    expect([...reported].sort()).toEqual(['leader ended', 'leader won', 'waiting ended'])

    third.client.miss(false)
    await settled()

    for (const { client } of [one, other, third]) client.miss(false)
    await settled()
    expect(reported.slice(3)).toEqual(['missing ended'])
    await expect(stand(one, 'late')).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
    expect(reported).toHaveLength(4)
  })

  it('does not register a candidate again while its client drains', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!

    await one.resource.onElection(() => undefined)
    await settled()
    drain(one.client)
    await one.resource.resign()
    await settled()

    expect(await other.resource.leader()).toBeUndefined()
  })

  it('returns a leadership with epoch and signal, which ends with its block', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const controller = new AbortController()

    {
      await using leadership = await one.resource.campaign()
      expect(await other.resource.isLeader(leadership.epoch)).toBe(true)

      const waiting = other.resource.campaign({ signal: controller.signal })
      controller.abort()
      await expect(waiting).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
    }
    await settled()
    expect(await other.resource.leader()).toBeUndefined()

    const leadership = await other.resource.campaign()
    other.client.end('expired')
    expect(() => leadership.epoch).toThrow(expect.objectContaining({ code: 'COPYCAT_LOCK_LOST' }))
    expect(leadership.signal.aborted).toBe(true)
  })

  it.each([
    [
      'throws',
      () => {
        throw new Error('on purpose')
      },
    ],
    ['rejects', () => Promise.reject(new Error('on purpose'))],
  ])(
    'gives another candidate its turn when the listener %s, and makes the first one a candidate again later',
    async (_, fail) => {
      const { cluster, parties } = await createFixture(DistributedLeaderElection)
      const { client } = parties[0]!
      const other = parties[1]!
      const { election: one, errors } = await withLog(client)
      let runs = 0

      await one.onElection(() => {
        runs += 1
        return fail()
      })
      await settled()
      expect(runs).toBe(1)
      expect(errors).toEqual([new Error('on purpose')])

      const leadership = await other.resource.campaign()
      cluster.advance(999)
      await leadership.resign()
      await settled()
      expect(runs).toBe(1)

      cluster.advance(1)
      await settled()
      expect(runs).toBe(2)
    },
  )

  it('does not let a failed candidate stand again that was closed meanwhile', async () => {
    const { cluster, parties } = await createFixture(DistributedLeaderElection)
    const { election } = await withLog(parties[0]!.client)
    let runs = 0
    const candidacy = await election.onElection(() => {
      runs += 1
      throw new Error('on purpose')
    })
    await settled()

    candidacy.close()
    cluster.advance(2_000)
    await settled()

    expect(runs).toBe(1)
  })

  it('signals the listener to stop when the client drains, and says when it has stopped', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = parties[1]!
    const { election, errors } = await withLog(one.client)
    let finish = (): void => undefined

    await election.onElection(async (_epoch, signal) => {
      await delay(60_000, undefined, { signal }).catch((error: Error) => {
        expect(one.client.hasWork).toBe(true)
        return new Promise((_resolve, reject) => {
          finish = () => reject(error)
        })
      })
    })

    const waiting = one.resource.campaign()
    await settled()

    one.client.drain()
    await expect(waiting).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
    expect((await other.resource.campaign()).signal.aborted).toBe(false)
    expect(one.client.hasWork).toBe(true)

    finish()
    await settled()
    expect(one.client.hasWork).toBe(false)
    expect(errors).toEqual([])
  })

  it.each([
    ['the reason of its signal', (signal: AbortSignal) => Promise.reject(signal.reason as Error), 0],
    ['an aborted call', (signal: AbortSignal) => Promise.reject(new AbortedError('', { cause: signal.reason })), 0],
    ['a call of a closed client', () => Promise.reject(new ClosedError('the client is closed')), 0],
    ['another error', () => Promise.reject(new Error('on purpose')), 1],
  ])('when the leadership is over and the listener ends with %s', async (_, end, logged) => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const { election, errors } = await withLog(one.client)

    await election.onElection(async (_epoch, signal) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
      await end(signal)
    })
    await settled()
    await election.resign()
    await settled()

    expect(errors).toHaveLength(logged)
  })

  it('registers a candidate again that lost its leadership before its listener was called', async () => {
    const { parties } = await createFixture(DistributedLeaderElection)
    const one = parties[0]!
    const other = await new ResourceClient(one.client, new Serializer()).create('/other', DistributedLeaderElection)
    const reported: string[] = []

    await Promise.all([
      one.resource.onElection(() => {
        if (reported.length === 0) one.client.suspend()
        reported.push('one')
      }),
      other.onElection(() => reported.push('other')),
    ])
    await settled()

    expect(reported).toContain('other')
  })
})
