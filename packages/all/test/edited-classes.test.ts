// @module-tag heavy
// Runs the manual's advice under "Deleting old code" through rolling updates.
import {
  Command,
  defineResource,
  DistributedAtomicLong,
  type Executor,
  Resource,
  type ResourceType,
  ScheduledCommand,
  StateMachine,
} from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'

class Place extends Command<number> {
  static readonly operation = 'place'
}

class Remind extends ScheduledCommand<void> {
  static readonly operation = 'remind'
}

class SetReminder extends Command<void> {
  static readonly operation = 'setReminder'
}

class FirstMachine extends StateMachine {
  readonly state = { count: 0 }

  configure(executor: Executor): void {
    executor.register(Place, () => ++this.state.count)
  }
}

class RemindingMachine extends FirstMachine {
  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(SetReminder, () => void executor.schedule(5_000, new Remind()))
    executor.register(Remind, () => {})
  }
}

class MovingMachine extends StateMachine {
  readonly state = { count: 0, orders: 0 }

  configure(executor: Executor): void {
    executor.register(Place, ({ revision }) => (revision < 2 ? ++this.state.count : ++this.state.orders))
  }

  override onRevision(): void {
    this.state.orders = this.state.count
    this.state.count = 0
  }
}

class RenamedMachine extends StateMachine {
  readonly state = { orders: 0 }

  configure(executor: Executor): void {
    executor.register(Place, () => ++this.state.orders)
  }
}

function shopWith(Machine: new () => StateMachine, revision = 1) {
  return class Shop extends Resource {
    static readonly type = 'shop'
    static readonly revision = revision
    static stateMachine = (): StateMachine => new Machine()

    place(): Promise<number> {
      return this.submit(new Place())
    }

    setReminder(): Promise<void> {
      return this.submit(new SetReminder())
    }
  }
}

const unreadable = { code: 'COPYCAT_RESOURCE_UNREADABLE', message: expect.stringContaining('/shop') }

/** A cluster with a shop that has had one order. */
async function openShop(Machine: new () => StateMachine) {
  const Shop = shopWith(Machine)
  const warnings: string[] = []
  const logger = { warn: (line: string) => void warnings.push(line) }
  const cluster = await TestCluster.open({ resources: [Shop, DistributedAtomicLong], logger })
  onTestFinished(() => cluster.close())

  const client = await cluster.client()
  const shop = await cluster.until(client.create('/shop', Shop))
  await cluster.until(shop.place())
  return { cluster, client, shop, warnings }
}

async function deploy(cluster: TestCluster, ...resources: ResourceType[]): Promise<void> {
  for (const id of cluster.members) await cluster.update(id, [...resources, DistributedAtomicLong])
}

async function takeSnapshots(cluster: TestCluster): Promise<void> {
  for (const id of cluster.members) await cluster.until(cluster.replica(id).server.cluster.backup('backup'))
}

async function lead(cluster: TestCluster, id: number): Promise<void> {
  const leader = await cluster.leader()
  if (leader !== id) await cluster.until(cluster.replica(leader).server.cluster.transferLeadership(id))
}

async function upgrade(cluster: TestCluster): Promise<void> {
  const leader = cluster.replica(await cluster.leader())
  await cluster.until(leader.server.cluster.upgrade())
}

describe('renaming a property of the state', () => {
  it('halts the deploy at its first member even if the resource is idle, and can be rolled back', async () => {
    const { cluster, shop } = await openShop(FirstMachine)
    await takeSnapshots(cluster)

    await expect(deploy(cluster, shopWith(RenamedMachine))).rejects.toMatchObject(unreadable)
    expect(await cluster.until(shop.place())).toBe(2)

    await cluster.kill(1)
    await deploy(cluster, shopWith(FirstMachine))
    expect(await cluster.until(shop.place())).toBe(3)
  })

  it('works in two releases, with a command and snapshots in between', async () => {
    const { cluster, shop, warnings } = await openShop(FirstMachine)

    await deploy(cluster, shopWith(MovingMachine, 2))
    await upgrade(cluster)
    await cluster.until(shop.place())
    await takeSnapshots(cluster)
    await deploy(cluster, shopWith(RenamedMachine, 2))

    expect(await cluster.until(shop.place())).toBe(3)
    expect(warnings.filter((line) => line.includes('/shop'))).toEqual([])
  })

  it('halts the deploy for a resource that has missed that command', async () => {
    const { cluster, shop, warnings } = await openShop(FirstMachine)

    await deploy(cluster, shopWith(MovingMachine, 2))
    await upgrade(cluster)
    await takeSnapshots(cluster)
    await expect(deploy(cluster, shopWith(RenamedMachine, 2))).rejects.toMatchObject(unreadable)
    expect(warnings.filter((line) => line.includes('/shop'))).toHaveLength(1)

    await deploy(cluster, shopWith(MovingMachine, 2))
    expect(await cluster.until(shop.place())).toBe(2)
  })
})

describe('a release that cannot read a resource', () => {
  class RenamedRemindingMachine extends RenamedMachine {
    override configure(executor: Executor): void {
      super.configure(executor)
      executor.register(Remind, () => {})
    }
  }

  const Faulty = shopWith(RenamedRemindingMachine)
  const stoppedIn = (cluster: TestCluster): number[] => cluster.members.filter((id) => cluster.replica(id).server.status.failure)

  /** Restarts all members at once with the faulty release. */
  async function openFaulty(hasTimer: boolean) {
    const opened = await openShop(RemindingMachine)
    const { cluster, shop } = opened
    if (hasTimer) await cluster.until(shop.setReminder())
    await takeSnapshots(cluster)

    await Promise.all(cluster.members.map((id) => cluster.kill(id)))
    await Promise.all(cluster.members.map((id) => cluster.update(id, [Faulty, DistributedAtomicLong])))
    await cluster.advance(10_000)
    return opened
  }

  it.each([false, true])('gets ready after a full restart, and can delete it (timer: %s)', async (hasTimer) => {
    const { cluster, client, shop } = await openFaulty(hasTimer)

    for (const id of cluster.members)
      expect(await cluster.replica(id).health()).toMatchObject({ isReady: true, problems: [unreadable] })
    await expect(cluster.until(shop.place())).rejects.toMatchObject({ ...unreadable, outcome: 'not-applied' })
    await expect(cluster.until(client.delete('/shop'))).rejects.toMatchObject(unreadable)

    expect(await cluster.until(client.delete('/shop', { force: true }))).toBe(true)
    await cluster.advance(2_000)
    for (const id of cluster.members) expect(await cluster.replica(id).health()).toMatchObject({ isReady: true, problems: [] })
  })

  it.each([false, true])('is replaced by a fix without stopping a member (timer: %s)', async (hasTimer) => {
    const { cluster, shop } = await openFaulty(hasTimer)
    await takeSnapshots(cluster)

    await cluster.update(1, [shopWith(RemindingMachine), DistributedAtomicLong])
    await lead(cluster, 1)
    await cluster.advance(3_000)
    await expect(cluster.until(shop.place())).rejects.toMatchObject(unreadable)

    await deploy(cluster, shopWith(RemindingMachine))
    await cluster.advance(3_000)
    expect(await cluster.until(shop.place())).toBe(2)
    expect(stoppedIn(cluster)).toEqual([])
  })

  it.each([1, 2, 3])('stops no member if a deploy ignores readiness, and member %i leads', async (leader) => {
    const { cluster, shop } = await openShop(FirstMachine)
    await takeSnapshots(cluster)

    await expect(cluster.update(1, [Faulty, DistributedAtomicLong])).rejects.toMatchObject(unreadable)
    await cluster.update(2, [Faulty, DistributedAtomicLong]).catch(() => {})
    await lead(cluster, leader)

    await expect(cluster.until(shop.place())).rejects.toMatchObject(unreadable)
    expect(stoppedIn(cluster)).toEqual([])
  })
})

describe('removing a command', () => {
  it('stops a member whose log has it', async () => {
    const { cluster, shop } = await openShop(RemindingMachine)
    await cluster.until(shop.setReminder())

    await expect(deploy(cluster, shopWith(FirstMachine))).rejects.toThrow("operation 'setReminder'")
  })

  it('works once its timers have fired and every member has taken a snapshot', async () => {
    const { cluster, shop } = await openShop(RemindingMachine)
    await cluster.until(shop.setReminder())

    await cluster.advance(6_000)
    await takeSnapshots(cluster)
    await deploy(cluster, shopWith(FirstMachine))

    expect(await cluster.until(shop.place())).toBe(2)
  })
})

describe("removing a command with compaction: 'entries'", () => {
  class KeepingMachine extends FirstMachine {
    override readonly compaction = 'entries'
  }

  /** A cluster whose snapshots were taken after a call of the command. */
  async function openWithEntry({ isCleaned }: { isCleaned: boolean }) {
    class OldMachine extends KeepingMachine {
      override configure(executor: Executor): void {
        super.configure(executor)
        executor.register(SetReminder, (commit) => {
          if (isCleaned) commit.clean()
        })
      }
    }

    const { cluster, shop } = await openShop(OldMachine)
    await cluster.until(shop.setReminder())
    await takeSnapshots(cluster)
    return { cluster, shop }
  }

  it('halts the deploy while an entry of it is live', async () => {
    const { cluster } = await openWithEntry({ isCleaned: false })

    await expect(deploy(cluster, shopWith(KeepingMachine))).rejects.toThrow("operation 'setReminder'")
  })

  it('works once its entries are cleaned', async () => {
    const { cluster, shop } = await openWithEntry({ isCleaned: true })

    await deploy(cluster, shopWith(KeepingMachine))

    expect(await cluster.until(shop.place())).toBe(2)
  })
})

describe('removing a class', () => {
  it('stops a member whose log has a resource of it, even a deleted one', async () => {
    const { cluster, client } = await openShop(FirstMachine)
    await cluster.until(client.delete('/shop'))

    await expect(deploy(cluster)).rejects.toThrow('the type shop')
  })

  it('works once its resources are deleted and every member has taken a snapshot', async () => {
    const { cluster, client } = await openShop(FirstMachine)

    await cluster.until(client.delete('/shop'))
    await takeSnapshots(cluster)
    await deploy(cluster)

    const counter = await cluster.until(client.create('/counter', DistributedAtomicLong))
    expect(await cluster.until(counter.increment(1))).toBe(1n)
  })

  it('makes room for a definition with the same name', async () => {
    const { cluster, client } = await openShop(FirstMachine)
    const Defined = defineResource({ name: 'shop', state: { orders: 0 }, commands: { place: (c) => ++c.state.orders } })

    await cluster.until(client.delete('/shop'))
    await takeSnapshots(cluster)
    await deploy(cluster, Defined)

    const newClient = await cluster.client()
    const shop = await cluster.until(newClient.create('/shop', Defined))
    expect(await cluster.until(shop.place())).toBe(1)
  })
})
