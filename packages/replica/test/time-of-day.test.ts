// @module-tag heavy
import { Resource } from '@copycat/core'
import { Command, ScheduledCommand } from '@copycat/protocol'
import { DistributedMap } from '@copycat/resources-collections'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { Machines, memberAt } from './machines.ts'

const minute = 60_000
const hour = 60 * minute

interface Reading {
  readonly time: number
  readonly timeOfDay: number
  /** When the alarms rang. */
  readonly rung: readonly number[]
}

class Read extends Command<Reading> {
  static readonly operation = 'read'
  alarms: readonly number[] = []
}

class Ring extends ScheduledCommand {
  static readonly operation = 'ring'
}

class AlarmMachine extends StateMachine {
  private readonly state = { rung: [] as number[] }

  configure(executor: Executor): void {
    executor.register(Ring, ({ timeOfDay }) => void this.state.rung.push(timeOfDay))
    executor.register(Read, ({ operation, time, timeOfDay }) => {
      for (const date of operation.alarms) executor.scheduleAt(date, new Ring())
      return { time, timeOfDay, rung: this.state.rung }
    })
  }
}

class AlarmClock extends Resource {
  static readonly type = 'alarm-clock'

  static stateMachine(): StateMachine {
    return new AlarmMachine()
  }

  /** Reads the clock, and sets alarms. */
  read(...alarms: number[]): Promise<Reading> {
    return this.submit(Object.assign(new Read(), { alarms }))
  }
}

describe('the time of day', () => {
  it('counts an outage of ten minutes, as a time to live does', async () => {
    const timing = { electionTimeout: 6_000, heartbeatInterval: 2_000, sessionTimeout: minute }
    await using machines = new Machines([AlarmClock, DistributedMap])
    const read = async (...alarms: number[]): Promise<Reading> => {
      const clock = await machines.replica(1).create('/a', AlarmClock)
      return clock.read(...alarms)
    }
    const map = (): Promise<DistributedMap<string, number>> => machines.replica(1).create('/m', DistributedMap<string, number>)

    await machines.start(1, [memberAt(1)], { bootstrap: 'single', ...timing })
    const start = Math.round(machines.time.context.wall())
    const reminders = await map()
    await reminders.set('reminder', 1, { ttl: 20 * minute })
    const before = await read(start + 5 * minute, start + 20 * minute)

    await machines.kill(1)
    await machines.time.sleep(10 * minute)
    await machines.start(1, [memberAt(1)], timing)

    // The first alarm was due during the outage, and rings at its end.
    const after = await read()
    expect(after.timeOfDay).toBeCloseTo(machines.time.context.wall(), -1)
    expect(after.time - before.time).toBeLessThan(minute)
    expect(after.rung.map((date) => Math.round((date - start) / minute))).toEqual([10])

    await machines.time.sleep(9 * minute)
    const beforeExpiry = await map()
    expect(await beforeExpiry.has('reminder')).toBe(true)

    // The second alarm rings on time, and the reminder expires with it.
    await machines.time.sleep(2 * minute)
    const later = await read()
    expect(later.rung.slice(1)).toEqual([start + 20 * minute])

    const afterExpiry = await map()
    expect(await afterExpiry.has('reminder')).toBe(false)
  })

  it.each([1, 2, 3])('ignores the wrong clock of member %i, whether that leads or follows', async (wrong) => {
    await using machines = new Machines([AlarmClock])
    machines.skews.set(wrong, hour)
    const replicas = await machines.openThree()
    const clock = await replicas[0]!.create('/a', AlarmClock)

    const { timeOfDay } = await clock.read(machines.time.context.wall() + minute)
    expect(timeOfDay).toBeCloseTo(machines.time.context.wall(), -1)

    // The member with the wrong clock changes its role.
    const leader = replicas.find(({ server }) => server.state === 'leader')!
    const successor = leader.server.memberId === wrong ? undefined : wrong
    await machines.until(leader.server.cluster.transferLeadership(successor))
    await machines.time.sleep(3_000)
    expect(await clock.read()).toMatchObject({ timeOfDay: expect.closeTo(machines.time.context.wall(), -3) as number, rung: [] })
  })

  it('does not step back to a slow clock while a member with a right clock is away', async () => {
    await using machines = new Machines([AlarmClock])
    const read = async (): Promise<Reading> => {
      const clock = await machines.replica(2).create('/a', AlarmClock)
      return clock.read()
    }
    const members = [1, 2, 3].map((id) => memberAt(id))
    await machines.openThree()
    machines.skews.set(3, -150_000)
    const before = await read()

    // After this outage, the time of the last entry is nearer to the slow clock than to the right one.
    for (const { id } of members) await machines.kill(id)
    await machines.time.sleep(100_000)
    await machines.until(Promise.all([machines.start(2, members), machines.start(3, members)]))
    expect((await read()).timeOfDay).toBeGreaterThanOrEqual(before.timeOfDay)

    await machines.until(machines.start(1, members))
    await machines.time.sleep(3_000)
    expect((await read()).timeOfDay).toBeCloseTo(machines.time.context.wall(), -3)
  })

  it('does not drift with a leader whose clock runs fast while a member is away', async () => {
    await using machines = new Machines([AlarmClock])
    const replicas = await machines.openThree()
    const leader = replicas.find(({ server }) => server.state === 'leader')!
    const [follower, absent] = replicas.filter((replica) => replica !== leader).map(({ server }) => server.memberId)
    const clock = await leader.create('/a', AlarmClock)
    machines.skews.set(leader.server.memberId, minute)
    await machines.kill(absent!)

    // All machines share one monotonic clock here, so it is the follower that falls behind.
    const drift = 10_000
    for (let behind = 100; behind <= drift; behind += 100) {
      machines.skews.set(follower!, -behind)
      await machines.time.sleep(1_000)
    }

    const { timeOfDay } = await clock.read()
    const followerTime = machines.time.context.wall() - drift
    expect(Math.abs(timeOfDay - followerTime)).toBeLessThan(1_500)
  })

  it('steps back with a majority of the clocks, while logged time goes on and alarms wait for their date', async () => {
    await using machines = new Machines([AlarmClock])
    const [replica] = await machines.openThree()
    const clock = await replica!.create('/a', AlarmClock)
    const alarm = Math.round(machines.time.context.wall()) + 5_000
    const before = await clock.read(alarm)

    // The middle one of the three clocks counts.
    const stepBack = 8_000
    machines.skews.set(1, -stepBack).set(2, -hour)
    await machines.time.sleep(10_000)
    const after = await clock.read()
    expect(after.time - before.time).toBeCloseTo(10_000, -1)
    expect(after.timeOfDay - before.timeOfDay).toBeCloseTo(10_000 - stepBack, -1)
    expect(after.rung).toEqual([])

    await machines.time.sleep(4_000)
    expect((await clock.read()).rung).toEqual([alarm])
  })

  it('costs no entry while the clocks move by less than a second', async () => {
    await using machines = new Machines([AlarmClock])
    const [replica] = await machines.openThree()
    await machines.time.sleep(3_000)

    const { lastIndex } = replica!.server.status
    for (const id of [1, 2, 3]) machines.skews.set(id, 900)
    await machines.time.sleep(5_000)

    expect(replica!.server.status.lastIndex).toBe(lastIndex)
  })
})
