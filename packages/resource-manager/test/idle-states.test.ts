import { Resource, ResourceClient, type ResourceType } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine, VersionedMap } from '@copycat/state-machine'
import { capabilitiesAt, HaltError, OutdatedCodeError } from '@copycat/state-machine/runtime'
import { describe, expect, it, vi } from 'vitest'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'

class Write extends Command<void> {
  static readonly operation = 'write'
  readonly property: string
  readonly value: number

  constructor(property: string, value: number) {
    super()
    this.property = property
    this.value = value
  }
}

class Shop extends Resource {
  static readonly type = 'shop'

  write(property: string, value: number): Promise<void> {
    return this.submit(new Write(property, value))
  }
}

interface Release {
  /** The names in `state`. */
  readonly properties?: readonly string[]
  /** The names in `state` that hold a `VersionedMap`. */
  readonly maps?: readonly string[]
  /** An object that all machines use as their `state`. */
  readonly shared?: Record<string, number>
  readonly revision?: number
  /** The revision that the cluster has switched to. */
  readonly active?: number
  readonly methods?: object
  readonly statics?: object
}

/** A member's runtime with a release of the shop, which counts the state machines that it creates. */
function createRelease(release: Release = {}) {
  const { properties = ['orders', 'tips'], maps = [], revision = 1, active = revision, methods, statics } = release
  const created = { count: 0 }

  class ShopMachine extends StateMachine {
    readonly state =
      release.shared ?? Object.fromEntries(properties.map((name) => [name, maps.includes(name) ? new VersionedMap() : 0]))

    configure(executor: Executor): void {
      created.count += 1
      executor.register(Write, ({ operation }) => void (this.state[operation.property] = operation.value))
    }
  }
  Object.assign(ShopMachine.prototype, methods)
  Object.assign(ShopMachine, statics)

  const type = Object.assign(class extends Shop {}, { revision, stateMachine: () => new ShopMachine() }) satisfies ResourceType
  const manager = new ResourceManager([type])
  manager.activate(new Map([['shop', capabilitiesAt(active, manager.capabilities.get('shop')!)]]))

  created.count = 0
  return { type, manager, created }
}

function openCluster(first?: Release) {
  const { type, manager } = createRelease(first)
  const cluster = new StateMachineCluster(manager)
  const copycat = new ResourceClient(new StateMachineClient(cluster))

  const addShop = async (path: string, property?: string, value = 1): Promise<Shop> => {
    const shop = await copycat.create(path, type)
    if (property !== undefined) await shop.write(property, value)
    return shop
  }
  const restart = (release: Release): void => cluster.restart(createRelease(release).manager)

  /** What another member logs if it starts with this release, and then gets the leader's snapshot too. */
  const warningsOf = (release: Release): string[] => {
    const warnings: string[] = []
    const other = createRelease(release).manager
    other.attach({ publish: () => {}, warn: (message) => void warnings.push(message) })

    other.install(cluster.runtime.snapshot())
    other.install(cluster.runtime.snapshot())
    return warnings
  }

  return { cluster, addShop, restart, warningsOf }
}

const withoutTips = { properties: ['orders'] }
const sessionHooks = { owningSessions: () => [], onClose: () => {} }

describe('a release that cannot read an idle resource', () => {
  it.each<[string, Release]>([
    ['at the same revision', {}],
    ['with a revision that is not active yet', { revision: 2, active: 1 }],
    ['if its class is declared deterministic', { statics: { deterministic: true } }],
  ])('does not start, %s', async (_, release) => {
    const { addShop, restart } = openCluster()
    await addShop('/shop', 'tips')

    const start = (): void => restart({ ...withoutTips, ...release })

    expect(start).toThrow(OutdatedCodeError)
    expect(start).toThrow(/'\/shop'.* needs 'tips' in the state of ShopMachine/)
  })

  it('does not start if only the release that wrote the resource sets it apart from a readable one', async () => {
    const { addShop, restart } = openCluster(withoutTips)
    await addShop('/older', 'orders')
    restart({})
    await addShop('/newer', 'orders')

    expect(() => restart({ maps: ['tips'] })).toThrow('/newer')
  })

  it('says what its own install() has thrown', async () => {
    const snapshot = (): Uint8Array[] => []
    const { addShop, restart } = openCluster({ methods: { snapshot, install: () => {} } })
    await addShop('/shop')

    const install = (): never => {
      throw new TypeError('unknown format')
    }
    const start = (): void => restart({ methods: { snapshot, install } })

    expect(start).toThrow(HaltError)
    expect(start).toThrow("the resource at '/shop' cannot read its own snapshot: unknown format")
  })
})

it('a release starts in silence without a property that no resource has written', async () => {
  const { addShop, warningsOf } = openCluster()
  await addShop('/shop', 'orders')

  expect(warningsOf(withoutTips)).toEqual([])
  expect(warningsOf({ ...withoutTips, revision: 2 })).toEqual([])
})

it('a class whose machines share their state is not tried out, because that would change its initial state', async () => {
  const { cluster, addShop, restart } = openCluster({ shared: { orders: 0 } })
  const shop = await addShop('/shop', 'orders')
  const expected = cluster.runtime.stateHash()

  restart({ shared: { orders: 0 } })
  await shop.write('orders', 1)

  expect(cluster.runtime.stateHash()).toBe(expected)
})

describe('an unusual class with an idle resource', () => {
  class CustomMachine extends StateMachine {
    configure(): void {}

    snapshot(): Uint8Array[] {
      return []
    }

    install(): void {}
  }

  async function restartWith(before: () => StateMachine, after = before): Promise<void> {
    const typeOf = (stateMachine: () => StateMachine) => Object.assign(class extends Shop {}, { stateMachine })
    const cluster = new StateMachineCluster(new ResourceManager([typeOf(before)]))
    await new ResourceClient(new StateMachineClient(cluster)).create('/shop', typeOf(before))

    cluster.restart(new ResourceManager([typeOf(after)]))
  }

  it('is checked if its state is a huge typed array', async () => {
    class BitmapMachine extends CustomMachine {
      readonly state = new Uint8Array(128 * 1024 * 1024)

      override install(): never {
        throw new TypeError('unknown format')
      }
    }

    await expect(restartWith(() => new BitmapMachine())).rejects.toThrow('unknown format')
  })

  it('starts although a getter throws while its state machine is empty', async () => {
    class AuctionMachine extends CustomMachine {
      get state(): never {
        throw new TypeError('there is no bid yet')
      }
    }

    await expect(restartWith(() => new AuctionMachine())).resolves.toBeUndefined()
  })

  it('is not configured again if it has only one state machine', async () => {
    const machine = new CustomMachine()
    const configure = vi.spyOn(machine, 'configure')

    await restartWith(
      () => new CustomMachine(),
      () => machine,
    )

    expect(configure).toHaveBeenCalledOnce()
  })
})

describe('a resource that keeps entries of a removed command from an earlier revision', () => {
  const byEntries = { methods: { compaction: 'entries' } }
  const configure = (): void => {}
  const withoutCommand = { revision: 2, methods: { compaction: 'entries', configure } }

  it('causes a warning if it has missed the upgrade', async () => {
    const { addShop, warningsOf } = openCluster(byEntries)
    await addShop('/shop', 'orders')

    expect(warningsOf(withoutCommand)).toEqual([expect.stringContaining("operation 'write'")])
  })

  it('prevents the start if it has been used since', async () => {
    const { addShop, restart } = openCluster(byEntries)
    const shop = await addShop('/shop', 'orders')
    restart({ ...byEntries, revision: 2 })
    await shop.write('orders', 2)

    expect(() => restart(withoutCommand)).toThrow("operation 'write'")
  })
})

describe('an unreadable resource that is behind the active revision', () => {
  it.each<[string, Release]>([
    ['a plain class', { revision: 2 }],
    ['a class with session hooks', { revision: 2, methods: sessionHooks }],
    ['a class with session hooks and a further revision', { revision: 3, active: 2, methods: sessionHooks }],
  ])('causes one warning, however many snapshots are installed: %s', async (_, release) => {
    const { addShop, warningsOf } = openCluster()
    await addShop('/readable', 'orders')
    await addShop('/abandoned', 'tips')

    const warnings = warningsOf({ ...withoutTips, ...release })

    expect(warnings).toEqual([expect.stringMatching(/of shop: '\/abandoned'\. Any call .* needs 'tips'/)])
  })

  it('shares its warning with the others of its class, even those with the same state', async () => {
    const { addShop, warningsOf } = openCluster()
    for (let index = 1; index <= 25; index++) await addShop(`/${index}`, 'tips', index % 2 === 0 ? 1 : 2)

    const warnings = warningsOf({ ...withoutTips, revision: 2 })

    expect(warnings).toEqual([expect.stringMatching(/'\/1', '\/2', '\/3', .* '\/10' and at least 15 more\./)])
  })

  it('does not hide one that is at the active revision', async () => {
    const { addShop, restart } = openCluster()
    await addShop('/abandoned', 'tips')
    restart({ revision: 2 })
    await addShop('/recent', 'tips')

    expect(() => restart({ ...withoutTips, revision: 2 })).toThrow('/recent')
  })
})

describe('the work at a start', () => {
  /** The machines that show whether a class shares its state. */
  const probes = 2

  it('reads equal states once', async () => {
    const { cluster, addShop } = openCluster()
    for (let index = 0; index < 50; index++) await addShop(`/${index}`, 'orders', index % 2)

    const { manager, created } = createRelease()
    cluster.restart(manager)

    expect(created.count).toBe(probes + 2)
  })

  it('reads no resource of a built-in type', async () => {
    const builtIn = { statics: { '~builtIn': true } }
    const { cluster, addShop } = openCluster(builtIn)
    await addShop('/shop', 'orders')

    const { manager, created } = createRelease(builtIn)
    cluster.restart(manager)

    expect(created.count).toBe(0)
  })

  it('reads 10,000 states at most, one in each slice, including the newest', { tags: 'heavy' }, async () => {
    const { cluster, addShop, restart } = openCluster()
    for (let index = 1; index <= 12_000; index++) await addShop(`/${index}`, 'orders', index)
    await addShop('/newest', 'tips')

    const { manager, created } = createRelease()
    const countsAtPauses = Array.from(manager.installInSlices(cluster.runtime.snapshot()), () => created.count)

    expect(created.count).toBe(probes + 10_000)
    expect(new Set(countsAtPauses).size).toBe(10_001)
    expect(() => restart(withoutTips)).toThrow('/newest')
  })
})
