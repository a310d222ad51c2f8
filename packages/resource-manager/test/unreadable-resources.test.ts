import { HeapBuffer } from '@copycat/buffer'
import { Resource, ResourceClient, type ResourceType } from '@copycat/core'
import { ManagerTag, writeOperationHeader } from '@copycat/core/internal'
import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { capabilitiesAt, HaltError, type MemberReports } from '@copycat/state-machine/runtime'
import { describe, expect, it } from 'vitest'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'

class Tip extends Command<void> {
  static readonly operation = 'tip'
}

class LateTip extends ScheduledCommand<void> {
  static readonly operation = 'lateTip'
}

class Remind extends Command<void> {
  static readonly operation = 'remind'
}

class Join extends Command<void> {
  static readonly operation = 'join'
}

class Read extends Query<object> {
  static readonly operation = 'read'
}

class Shop extends Resource {
  static readonly type = 'shop'

  send<T>(operation: Command<T> | Query<T>): Promise<T> {
    return this.submit(operation)
  }
}

/** A member's runtime. Its release can't read a shop that has had a tip, unless it `hasTips`. */
function createRelease(hasTips: boolean, { revision = 1, copycat = 2, shared = undefined as object | undefined } = {}) {
  const created = { count: 0 }

  class ShopMachine extends StateMachine {
    readonly state = { guests: new Set<number>(), ...(hasTips && { tips: 0 }), ...shared }

    configure(executor: Executor): void {
      created.count += 1
      executor.register(Tip, () => void (this.state.tips! += 1))
      executor.register(LateTip, () => void (this.state.tips! += 1))
      executor.register(Remind, () => void executor.schedule(1_000, new LateTip()))
      executor.register(Join, ({ session }) => void this.state.guests.add(session.id))
      executor.register(Read, () => ({ tips: this.state.tips, guests: this.state.guests.size }))
    }

    override owningSessions(): Iterable<number> {
      return this.state.guests
    }

    override onClose({ id }: { id: number }): void {
      this.state.guests.delete(id)
    }
  }

  const type = Object.assign(class extends Shop {}, { revision, stateMachine: () => new ShopMachine() }) satisfies ResourceType
  const manager = new ResourceManager([type])
  const shop = capabilitiesAt(revision, manager.capabilities.get('shop')!)
  manager.activate(new Map(Object.entries({ shop, copycat: { revision: copycat, operations: new Map() } })))

  created.count = 0
  return { type, manager, created }
}

const alone: MemberReports = { isLeader: true, isAlone: true, ofLeader: undefined, ofOthers: [] }

function leaderOf(...reports: (number[] | undefined)[]): MemberReports {
  return { ...alone, isAlone: false, ofOthers: reports.map((ids) => ids && new Set(ids)) }
}

function followerOf(report: number[]): MemberReports {
  return { ...leaderOf(report), isLeader: false, ofLeader: new Set(report) }
}

/** A member with a shop that has had a tip. */
async function openShop() {
  const { type, manager } = createRelease(true)
  const cluster = new StateMachineCluster(manager)
  const client = new StateMachineClient(cluster)
  const copycat = new ResourceClient(client)
  const shop = await copycat.create('/shop', type)
  const id = cluster.index
  await shop.send(new Tip())

  const checkOf = () => cluster.runtime.resourceCheck!
  /** Finishes the check, and applies what the leader would log. */
  const review = (reports: MemberReports): number => {
    while (checkOf().step());
    return checkOf()
      .review(reports)
      .map((bytes) => cluster.runtime.command(bytes, 0, bytes.length, cluster, 0)).length
  }
  const restart = (...release: Parameters<typeof createRelease>): void => cluster.restart(createRelease(...release).manager)

  const admit = (out: HeapBuffer) => {
    const bytes = out.flip().readBytes(out.remaining)
    return cluster.runtime.admit(bytes, 0, bytes.length)
  }
  const admitCall = () => {
    const out = HeapBuffer.allocate()
    writeOperationHeader(out, ManagerTag.command, id)
    return admit(out.writeString('tip'))
  }
  const admitDeletion = () => admit(HeapBuffer.allocate().writeUint8(ManagerTag.delete).writeString('/shop').writeUint8(1))

  return { cluster, client, copycat, type, shop, id, checkOf, review, restart, admitCall, admitDeletion }
}

const unreadable = { code: 'COPYCAT_RESOURCE_UNREADABLE', outcome: 'not-applied' }

describe('an idle resource that a release cannot read', () => {
  it('is refused with its path and the cause, while other resources are served', async () => {
    const { copycat, type, shop, restart, admitCall } = await openShop()
    const other = await copycat.create('/other', type)

    restart(false)

    expect(admitCall()).toMatchObject({ ...unreadable, message: expect.stringMatching(/'\/shop'.* needs 'tips'/) })
    await expect(shop.send(new Read())).rejects.toMatchObject(unreadable)
    expect(await other.send(new Read())).toEqual({ guests: 0 })
  })

  it('is listed and reported', async () => {
    const { cluster, id, restart, review, checkOf } = await openShop()

    restart(false)
    review(alone)

    expect(checkOf().report()).toEqual([id])
    expect(checkOf().problems()).toMatchObject([{ code: unreadable.code, message: expect.stringContaining('/shop') }])
    expect(cluster.runtime.listResources!({ prefix: '', after: '', limit: 1 })).toMatchObject([{ path: '/shop' }])
  })

  it('stops a member that has to apply a call to it', async () => {
    const { cluster, client, id, restart } = await openShop()
    const out = HeapBuffer.allocate()
    writeOperationHeader(out, ManagerTag.command, id)
    const bytes = out.writeString('tip').flip().readBytes(out.remaining)

    restart(false)

    expect(() => cluster.command(bytes, client.session)).toThrow("the resource at '/shop' cannot read its own snapshot")
  })

  it('can be deleted with force from revision 2 on', async () => {
    const { copycat, restart, admitDeletion, checkOf } = await openShop()

    restart(false, { copycat: 1 })
    expect(admitDeletion()).toMatchObject(unreadable)

    restart(false)
    expect(await copycat.delete('/shop', { force: true })).toBe(true)
    expect(checkOf().problems()).toEqual([])
  })

  it('is refused by a leader that can read it, if more than one member would stop', async () => {
    const { id, review, admitCall, admitDeletion } = await openShop()

    review(leaderOf([id], []))
    expect([admitCall(), admitDeletion()]).toEqual([undefined, 'prepare'])

    review(leaderOf([id], [id]))
    expect(admitCall()).toMatchObject(unreadable)
  })
})

describe('a member that cannot read a resource', () => {
  it.each<[string, boolean, (id: number) => MemberReports]>([
    ['if the leader can', false, () => followerOf([])],
    ['if it leads, and all others can', false, () => leaderOf([], undefined)],
    ["if the leader can't either", true, (id) => followerOf([id])],
    ["if it leads, and another member can't either", true, (id) => leaderOf([id], [])],
    ['if it is the only member', true, () => alone],
  ])('%s: is ready is %s', async (_, isReady, reportsOf) => {
    const { id, restart, review, checkOf } = await openShop()

    restart(false)
    review(reportsOf(id))

    expect(checkOf().notReadyReason).toEqual(isReady ? '' : expect.stringContaining('/shop'))
  })

  it('stays ready while a fix is rolled out', async () => {
    const { id, restart, review, checkOf } = await openShop()

    restart(false)
    review(followerOf([id]))
    review(followerOf([]))

    expect(checkOf().notReadyReason).toBe('')
  })

  it.each([1, 2])(
    'is ready beside a silent leader at revision %i only if that may tolerate an abandoned one',
    async (copycat) => {
      const { restart, review, checkOf } = await openShop()

      restart(false, { copycat, revision: 2 })
      review({ ...followerOf([]), ofLeader: undefined })

      expect(checkOf().notReadyReason === '').toBe(copycat === 1)
    },
  )
})

it('the check reads each resource after the installation, one in each step, with one state machine', async () => {
  const { cluster, copycat, type } = await openShop()
  for (let index = 0; index < 50; index++) await copycat.create(`/${index}`, type)
  const { manager, created } = createRelease(true)

  cluster.restart(manager)
  expect(created.count).toBe(0)

  let steps = 0
  for (; manager.resourceCheck!.step(); steps++) expect(manager.resourceCheck!.notReadyReason).toContain('checking')

  expect({ steps, machines: created.count }).toEqual({ steps: 51, machines: 1 })
  expect(manager.resourceCheck!.notReadyReason).toBe('')
})

describe('an unreadable resource with a timer and an owner', () => {
  async function openBusyShop() {
    const opened = await openShop()
    await opened.shop.send(new Remind())
    await opened.shop.send(new Join())
    return opened
  }

  it('prevents the start before revision 2', async () => {
    const { restart } = await openBusyShop()

    expect(() => restart(false, { copycat: 1 })).toThrow("needs 'tips'")
  })

  it.each(['timer', 'session'])('stops the member when its %s ends, unless it is suspended', async (what) => {
    const { cluster, client, restart } = await openBusyShop()

    restart(false)

    expect(() => (what === 'timer' ? cluster.advance(1_000) : cluster.endSession(client.session, 'closed'))).toThrow(HaltError)
  })

  it('has the same snapshot and hash on members that can and cannot read it, also when suspended', async () => {
    const { cluster, id, restart, review } = await openBusyShop()
    const good = cluster.runtime
    const stateOf = (runtime: typeof good) => ({ hash: runtime.stateHash(), chunks: [...runtime.snapshot()] })

    restart(false)
    expect(stateOf(cluster.runtime)).toEqual(stateOf(good))

    review(alone)
    for (const bytes of good.resourceCheck!.review(leaderOf([id], [id]))) good.command(bytes, 0, bytes.length, cluster, 0)
    expect(stateOf(cluster.runtime)).toEqual(stateOf(good))
  })

  it('is suspended with the same owners on all members, although it lists a session that has ended', async () => {
    const { cluster, id } = await openBusyShop()
    const good = cluster.runtime
    good.restoreSessions([])

    for (const bytes of good.resourceCheck!.review(leaderOf([id], [id]))) good.command(bytes, 0, bytes.length, cluster, 0)
    const suspended = [...good.snapshot()]

    const other = await openBusyShop()
    const bad = createRelease(false).manager
    bad.install(other.cluster.runtime.snapshot())
    for (const bytes of bad.resourceCheck!.review(alone)) bad.command(bytes, 0, bytes.length, cluster, 0)

    expect([...bad.snapshot()]).toEqual(suspended)
  })

  it('waits while it is suspended, and catches up once every member can read it', async () => {
    const { cluster, client, shop, id, restart, review } = await openBusyShop()
    restart(false)
    review(alone)
    await expect(shop.send(new Tip())).rejects.toMatchObject(unreadable)

    const other = await new ResourceClient(new StateMachineClient(cluster)).create('/shop', createRelease(true).type)
    cluster.advance(5_000)
    cluster.endSession(client.session, 'closed')
    restart(true)
    expect([review(leaderOf([id], [])), review(leaderOf(undefined, [])), review(leaderOf([], []))]).toEqual([0, 0, 1])

    cluster.advance(1)
    expect(await other.send(new Read())).toEqual({ tips: 2, guests: 0 })
  })

  it('can be deleted with force while it is suspended', async () => {
    const { cluster, copycat, restart, review } = await openBusyShop()
    restart(false)
    review(alone)

    await copycat.delete('/shop', { force: true })

    expect(cluster.runtime.nextDue).toBe(Infinity)
    expect(await copycat.exists('/shop')).toBe(false)
  })
})

it('a class whose instances share their state starts, but its calls are refused', async () => {
  const { shop, restart, review, admitCall, admitDeletion, checkOf } = await openShop()
  const unsafe = { code: 'COPYCAT_UNSAFE_STATE', message: expect.stringContaining('structuredClone') }

  restart(true, { shared: { items: [] } })
  review(alone)

  expect(admitCall()).toMatchObject(unsafe)
  await expect(shop.send(new Read())).rejects.toMatchObject(unsafe)
  expect(checkOf().problems()).toMatchObject([unsafe])
  expect(admitDeletion()).toBeUndefined()
})
