// @module-tag lengthy
import { copycatCode } from '@copycat/state-machine/runtime'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import * as all from '../src/index.ts'

const due = Temporal.Instant.from('2030-01-01T10:00:00.123456789Z')
const values = { due, day: Temporal.PlainDate.from('2030-01-01'), vector: Float16Array.of(1.5, 2) }

/** The equality of vitest can't see into Temporal's values. */
const typesOf = (given: unknown) =>
  Object.values(given as object).map((value: { toString(): string }) => `${value.constructor.name} ${value.toString()}`)

const Plans = all.defineResource({
  name: 'plans',
  errors: ['TOO_EARLY'],
  state: { plans: all.table<typeof values>() },
  commands: {
    add: (c, plan: typeof values) => c.state.plans.set('a', plan),
    addFixed: (c) => c.state.plans.set('a', values),
    refuse: (c) => c.fail('TOO_EARLY', 'wait', values),
  },
  queries: { plan: (c) => c.state.plans.get('a') },
})

class Ask extends all.Command<unknown> {
  static readonly operation = 'ask'
}

class Refuse extends all.Command<void> {
  static readonly operation = 'refuse'
}

class ClockMachine extends all.StateMachine {
  readonly state = {}

  configure(executor: all.Executor): void {
    executor.register(Ask, () => values)
    executor.register(Refuse, () => {
      throw new all.ApplicationError('wait', { code: 'TOO_EARLY', data: values })
    })
  }
}

class Clock extends all.Resource {
  static readonly type = 'clock'
  static readonly stateMachine = (): all.StateMachine => new ClockMachine()

  ask(): Promise<unknown> {
    return this.submit(new Ask())
  }

  refuse(): Promise<void> {
    return this.submit(new Refuse())
  }
}

const resources = [...all.allResources, Plans, Clock]

async function openCluster() {
  const cluster = await TestCluster.open({ resources, upgradeAfter: Infinity })
  onTestFinished(() => cluster.close())
  return cluster
}

/** A cluster that the previous release has created, and whose members have all been upgraded since. */
async function openBeforeSwitch() {
  const { revision } = copycatCode
  Object.assign(copycatCode, { revision: 1 })
  const cluster = await openCluster().finally(() => Object.assign(copycatCode, { revision }))

  for (const id of cluster.members) await cluster.update(id, resources)
  return cluster
}

describe("Temporal's values and Float16Array", () => {
  it('come back from maps and topics', async () => {
    const cluster = await openCluster()
    const client = await cluster.client()
    const map = await client.create('/map', all.DistributedMap)
    const topic = await client.create('/topic', all.DistributedTopic)
    const message = Promise.withResolvers()
    await topic.onMessage(message.resolve)

    await map.set(due, values)
    await topic.publish(values)

    expect(typesOf(await map.get(Temporal.Instant.from(String(due))))).toEqual(typesOf(values))
    expect(typesOf(await cluster.until(message.promise))).toEqual(typesOf(values))
  })

  it("come back from a job's data, steps and result", async () => {
    const cluster = await openCluster()
    const client = await cluster.client()
    const queue = await client.create('/jobs', all.DistributedJobQueue)
    await queue.work((job) => job.step('copy', () => job.data))

    const { id } = await queue.add(values)

    expect(typesOf(await cluster.until(queue.result(id)))).toEqual(typesOf(values))
  })

  it("come back from a definition's input, state, result and error", async () => {
    const cluster = await openCluster()
    const client = await cluster.client()
    const plans = await client.create('/plans', Plans)

    await plans.add(values)
    const error = await plans.refuse().catch((cause: all.ApplicationError) => cause)

    expect(typesOf(await plans.plan())).toEqual(typesOf(values))
    expect(typesOf(error.data)).toEqual(typesOf(values))
  })

  it('are not written until the cluster has switched, and then at once', async () => {
    const cluster = await openBeforeSwitch()
    const client = await cluster.client()
    const map = await client.create('/map', all.DistributedMap)
    const plans = await client.create('/plans', Plans)
    const clock = await client.create('/clock', Clock)

    await expect(map.set('key', due)).rejects.toThrow('class Instant is not registered')
    await expect(plans.add(values)).rejects.toThrow('until the cluster has switched to revision 2')
    await expect(plans.addFixed()).rejects.toThrow('until the cluster has switched to revision 2')
    await expect(clock.ask()).rejects.toThrow('class Instant is not registered')
    const { code, data } = (await clock.refuse().catch((error: unknown) => error)) as all.ApplicationError
    expect({ code, data }).toEqual({ code: 'TOO_EARLY', data: undefined })

    await cluster.until(cluster.replica(await cluster.leader()).server.cluster.upgrade())
    await cluster.advance(500)

    await map.set('key', due)
    await plans.add(values)
    expect(typesOf(await clock.ask())).toEqual(typesOf(values))
  })

  it("can be written in a replica's first call, whichever member it is", async () => {
    const cluster = await openCluster()

    for (const id of cluster.members) {
      await cluster.kill(id)
      await cluster.restart(id)

      const map = await cluster.until(cluster.replica(id).create('/map', all.DistributedMap))
      await cluster.until(map.set(id, due))
    }

    const client = await cluster.client()
    const map = await client.create('/map', all.DistributedMap)
    expect(await map.size()).toBe(3)
  })
})

describe('a Temporal.Duration', () => {
  const seconds = (count: number) => Temporal.Duration.from({ seconds: count })

  it('sets the timeouts of members and clients', async () => {
    await using cluster = await TestCluster.open({ resources, electionTimeout: seconds(1), sessionTimeout: seconds(7) })

    const clients = [await cluster.client({ callTimeout: seconds(1) }), await cluster.client({ sessionTimeout: seconds(9) })]

    expect(clients.map(({ session }) => session.timeout)).toEqual([7_000, 9_000])
  })

  it("limits a call, and a value's life", async () => {
    const cluster = await openCluster()
    const client = await cluster.client()
    const map = await client.create('/map', all.DistributedMap)

    await map.set('key', 1, { ttl: seconds(3) })
    await cluster.advance(seconds(2))
    expect(await map.get('key')).toBe(1)
    await cluster.advance(seconds(3))
    expect(await map.get('key')).toBeUndefined()

    cluster.partition([client], cluster.members)
    await expect(cluster.until(map.get('key', { timeout: seconds(2) }))).rejects.toThrow('no result within 2000 ms')
  })

  it('limits a change of members', async () => {
    const cluster = await openCluster()
    const { cluster: admin } = cluster.replica(await cluster.leader()).server

    const joining = admin.join({ id: 4, host: 'nowhere', port: 5001 }, { timeout: seconds(2) })

    await expect(cluster.until(joining)).rejects.toThrow('2000 ms')
  })
})
