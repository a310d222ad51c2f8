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

const outdated = { code: 'COPYCAT_OUTDATED_CODE' }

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

async function upgrade(cluster: TestCluster): Promise<void> {
  const leader = cluster.replica(await cluster.leader())
  await cluster.until(leader.server.cluster.upgrade())
}

describe('renaming a property of the state', () => {
  it('stops the deploy at its first member even if the resource is idle, and can be rolled back', async () => {
    const { cluster, shop } = await openShop(FirstMachine)
    await takeSnapshots(cluster)

    await expect(deploy(cluster, shopWith(RenamedMachine))).rejects.toMatchObject(outdated)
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

  it('warns of a resource that has missed that command, which works again once the code is put back', async () => {
    const { cluster, shop, warnings } = await openShop(FirstMachine)

    await deploy(cluster, shopWith(MovingMachine, 2))
    await upgrade(cluster)
    await takeSnapshots(cluster)
    await deploy(cluster, shopWith(RenamedMachine, 2))
    expect(warnings.filter((line) => line.includes('/shop'))).toHaveLength(cluster.members.length)

    await deploy(cluster, shopWith(MovingMachine, 2))
    expect(await cluster.until(shop.place())).toBe(2)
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

  it('stops the first member while an entry of it is live', async () => {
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
