// @module-tag heavy
// Takes a resource that no member can read through restarts, snapshots and failovers, until a fix has been rolled out.
import { Command, type Executor, Query, Resource, ScheduledCommand, StateMachine } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'

class Enter extends Command<void> {
  static readonly operation = 'enter'
}

class Ring extends ScheduledCommand<void> {
  static readonly operation = 'ring'
}

class Read extends Query<object> {
  static readonly operation = 'read'
}

/** A release can't read a room that somebody has entered, unless it `countsVisits`. */
function roomWith(countsVisits: boolean) {
  class RoomMachine extends StateMachine {
    readonly state = { guests: new Set<number>(), rings: 0, ...(countsVisits && { visits: 0 }) }

    configure(executor: Executor): void {
      executor.register(Enter, ({ session }) => {
        this.state.visits! += 1
        this.state.guests.add(session.id)
        executor.schedule(5_000, new Ring())
      })
      executor.register(Ring, () => void (this.state.rings += 1))
      executor.register(Read, () => ({ ...this.state, guests: this.state.guests.size }))
    }

    override owningSessions(): Iterable<number> {
      return this.state.guests
    }

    override onClose({ id }: { id: number }): void {
      this.state.guests.delete(id)
    }
  }

  return class Room extends Resource {
    static readonly type = 'room'
    static stateMachine = (): StateMachine => new RoomMachine()

    send<T>(operation: Command<T> | Query<T>): Promise<T> {
      return this.submit(operation)
    }
  }
}

const Sound = roomWith(true)
const Faulty = roomWith(false)

it.each([
  [0, 'leave, snapshot 1, restart 1, lead 1, restart 2'],
  [0, 'fix 1, lead 1, fix 2, leave, restart 3, lead 3'],
  [20_000, 'restart 1, restart 2, lead 2, leave, snapshot 3, fix 3, lead 3'],
  [20_000, 'snapshot 2, fix 1, fix 2, lead 2, restart 3, snapshot 1, restart 1'],
])('a suspended resource stops no member, and catches up later: %i ms off, then %s', async (downtime, steps) => {
  await using cluster = await TestCluster.open({ resources: [Sound], logger: {} })
  const { members } = cluster
  const snapshot = (id: number) => cluster.until(cluster.replica(id).server.cluster.backup('backup'))
  const guest = await cluster.client()
  await cluster.until(guest.create('/room', Sound).then((room) => room.send(new Enter())))

  for (const id of members) await snapshot(id)
  await Promise.all(members.map((id) => cluster.kill(id)))
  await cluster.advance(downtime)
  await Promise.all(members.map((id) => cluster.update(id, [Faulty])))

  for (const step of steps.split(', ')) {
    const [kind, digit] = step.split(' ')
    const id = Number(digit)
    const leader = await cluster.leader()
    if (kind === 'snapshot') await snapshot(id)
    if (kind === 'restart') await cluster.kill(id).then(() => cluster.restart(id))
    if (kind === 'lead' && leader !== id) await cluster.until(cluster.replica(leader).server.cluster.transferLeadership(id))
    if (kind === 'leave') await cluster.until(guest.close())
    if (kind === 'fix') await cluster.update(id, [Sound])

    await cluster.advance(700)
    expect(members.flatMap((member) => cluster.replica(member).server.status.failure ?? [])).toEqual([])
  }

  for (const id of members) await cluster.update(id, [Sound])
  await cluster.until(guest.close())
  await cluster.advance(20_000)

  const client = await cluster.client()
  const state = await cluster.until(client.create('/room', Sound).then((room) => room.send(new Read())))
  expect(state).toEqual({ visits: 1, rings: 1, guests: 0 })
})
