import { ResourceClient } from '@copycat/core'
import { DistributedQueue, DistributedSet } from '@copycat/resources-collections'
import { hasCollectionRule } from '@copycat/resources-collections/test/white-box'
import { Serializer } from '@copycat/serializer'
import { CopycatError, hasRule } from '@copycat/utils'
import { type Actor, type Calls, deadline } from './calls.ts'

const limits = { timeout: deadline }

/** An item whose class only its writer has registered. */
class Parcel {
  readonly label = 'parcel'
}

/** Clients that spell one key in several ways, add a value twice, and take items that they can't decode. */
export class CollectionUsers {
  private readonly calls: Calls
  private lastId = 0

  constructor(calls: Calls) {
    this.calls = calls
  }

  act(actor: Actor): Promise<void> {
    return this[actor.random.pick(['spellKey', 'addAgain', 'takeUndecodable'] as const)](actor)
  }

  /** `equal-keys`. A client may learn of the switch late, so at revision 1 only the stored spelling is certain. */
  private async spellKey(actor: Actor): Promise<void> {
    const set = await this.calls.create('/spelled', DistributedSet<object>, actor)
    if (set === undefined) return

    const id = ++this.lastId
    const spellings = [
      { id, at: 0 },
      { at: 0, id },
      { id, at: -0 },
    ]
    const stored = actor.random.pick(spellings)
    if ((await this.calls.attempt('add', actor, () => set.add(stored, limits))) === undefined) return

    await actor.world.sleep(actor.random.integer(500))
    const given = hasRule(set['~context'].client.revision, 'equalSpellings') ? actor.random.pick(spellings) : stored
    const wasThere = await this.calls.attempt('delete', actor, () => set.delete(given, limits))
    if (wasThere === false) this.calls.ports.fail('equal-keys', `/spelled lacks key ${id} in one of its spellings`)
  }

  /** `time-to-live`: a value that is added for good stays, whatever it was added with before. */
  private async addAgain(actor: Actor): Promise<void> {
    const set = await this.calls.create('/again', DistributedSet<number>, actor)
    if (set === undefined) return

    const id = ++this.lastId
    const ttl = actor.random.logBetween(100, 1_000)
    await this.calls.attempt('add', actor, () => set.add(id, { ...limits, ttl }))

    const hasSwitched = hasCollectionRule(set['~context'].client.revision, 'renewedMembers')
    const isNew = await this.calls.attempt('add', actor, () => set.add(id, limits))
    if (isNew === undefined) return

    await actor.world.sleep(ttl + 300)
    const wasThere = await this.calls.attempt('delete', actor, () => set.delete(id, limits))
    if (wasThere === false && (hasSwitched || isNew))
      this.calls.ports.fail('time-to-live', `${id} of /again is gone, although it was added for good`)
  }

  /** `items-put-back` */
  private async takeUndecodable(actor: Actor): Promise<void> {
    const path = `/parcels/${++this.lastId}`
    const queue = await this.calls.create(path, DistributedQueue<unknown>, actor)
    if (queue === undefined) return

    const { client, logger } = queue['~context']
    const writer = { ...actor, resources: new ResourceClient(client, new Serializer().register(Parcel, 1), logger) }
    const parcels = await this.calls.create(path, DistributedQueue<unknown>, writer)
    if (parcels === undefined) return

    const hasSwitched = hasCollectionRule(client.revision, 'itemsPutBack')
    const items = await this.calls.attempt('put back', actor, async () => {
      await parcels.add(new Parcel(), limits)
      await parcels.add('next', limits)
      await queue.poll(limits).catch((error: unknown) => {
        if (!CopycatError.is(error, 'COPYCAT_SERIALIZATION')) throw error
      })
      return [await parcels.poll(limits), await parcels.poll(limits)]
    })

    const place = items?.findIndex((item) => item instanceof Parcel)
    if (place === -1 || (hasSwitched && place === 1))
      this.calls.ports.fail('items-put-back', `the undecodable item of ${path} is ${place === -1 ? 'lost' : 'overtaken'}`)
    await this.calls.attempt('delete', actor, () => actor.resources.delete(path, limits))
  }
}
