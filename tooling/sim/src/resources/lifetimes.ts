import { DistributedMap } from '@copycat/resources-collections'
import { CopycatError } from '@copycat/utils'
import { type Actor, type Calls, deadline } from './calls.ts'

/** A value must be gone so many milliseconds after its time-to-live when there are no faults. */
const ttlGrace = 2_500
/** Rates of clocks differ by this part at most. */
const drift = 0.1

/** A value that belongs to a session. */
interface Presence {
  readonly session: number
}

/** Clients that store values which end with their time-to-live, with their session, or with their resource. */
export class Lifetimes {
  private readonly calls: Calls
  /** When the first server had applied the end of a session. */
  private readonly endedAt: ReadonlyMap<number, number>
  private lastId = 0

  constructor(calls: Calls, endedAt: ReadonlyMap<number, number>) {
    this.calls = calls
    this.endedAt = endedAt
  }

  /**
   * `time-to-live`: a value exists during its time-to-live and is gone soon after; a value that replaces it has a time of its
   * own.
   */
  async ttl(actor: Actor): Promise<void> {
    const map = await this.calls.create('/ttl', DistributedMap<string, number>, actor)
    if (map === undefined) return

    const { random, world } = actor
    const value = ++this.lastId
    const key = `k${value}`
    const ttl = random.logBetween(200, 4_000)
    const startedAt = world.now()
    const outagesBefore = this.calls.ports.outages().count

    const put = (options: { readonly ttl?: number }) =>
      this.calls.attempt('put', actor, async () => {
        await map.set(key, value, { timeout: deadline, ...options })
        return true
      })
    if ((await put({ ttl })) === undefined) return

    const putAt = world.now()
    if (random.chance(1, 3)) {
      if ((await put({})) === undefined) return

      await world.sleep(ttl)
      const hasSurvived = await this.calls.attempt('has', actor, () => map.has(key, { timeout: deadline }))
      if (hasSurvived === false)
        this.calls.ports.fail('time-to-live', `${key} of /ttl is gone after the time-to-live of the value before it`)
      await this.calls.attempt('remove', actor, () => map.delete(key, { timeout: deadline }))
      return
    }

    await this.calls.rest(actor, random.chance(1, 2) ? random.integer(ttl) : ttl * (1 + 2 * drift) + ttlGrace)
    const askedAt = world.now()
    const isThere = await this.calls.attempt('has', actor, () => map.has(key, { timeout: deadline }))

    const earliestExpiry = startedAt + ttl * (1 - 2 * drift)
    // To a leader that has just started, clocks that are ahead look like time switched off.
    const mayBeMisled = this.calls.options.faults.includes('wallJump') && this.calls.ports.outages().count > outagesBefore
    if (isThere === false && world.now() < earliestExpiry && !mayBeMisled)
      this.calls.ports.fail('time-to-live', `${key} of /ttl is gone after less than its ${ttl} ms`)

    const latestExpiry = putAt + ttl * (1 + drift) + ttlGrace
    if (isThere === true && this.calls.isCalm(putAt) && askedAt > latestExpiry)
      this.calls.ports.fail('time-to-live', `${key} of /ttl exists ${askedAt - putAt} ms after it was put for ${ttl} ms`)
  }

  /** A deleted map stays deleted, and a map that is created in its place is empty. */
  async deletion(path: string, actor: Actor): Promise<void> {
    const map = await this.calls.create(path, DistributedMap<string, number>, actor)
    if (map === undefined) return

    const { random, world } = actor
    const key = 'd'
    const value = ++this.lastId

    // Another client may delete the map at any time.
    const mayFail = true
    await this.calls.attempt('put', actor, () => map.set(key, value, { timeout: deadline }), undefined, mayFail)
    if (random.chance(2, 3)) return

    const deleteMap = async (): Promise<boolean> => {
      await actor.resources.delete(path, { timeout: deadline })
      return true
    }
    const gone = await this.calls.attempt('delete', actor, deleteMap, undefined, mayFail)
    if (gone === undefined) return

    await world.sleep(random.integer(500))

    try {
      await map.get(key, { timeout: deadline })
      this.calls.ports.fail('resource-linearizability', `an instance of ${path} can be read after it was deleted`)
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_RESOURCE_DELETED')) await this.calls.refused(error, path, actor, Infinity, mayFail)
    }

    const recreated = await this.calls.create(path, DistributedMap<string, number>, actor)
    if (recreated === undefined) return

    const found = await this.calls.attempt('get', actor, () => recreated.get(key, { timeout: deadline }), undefined, mayFail)
    if (found === value) this.calls.ports.fail('resource-linearizability', `${path} still has a value from before it was deleted`)
  }

  /** Ephemeral values disappear with their session. */
  async ephemeral(actor: Actor): Promise<void> {
    const map = await this.calls.create('/ephemeral', DistributedMap<number, Presence>, actor)
    if (map === undefined) return

    const { random, world } = actor
    if (random.chance(1, 2)) {
      const session = actor.session.id
      await this.calls.attempt('put', actor, () =>
        map.set(++this.lastId, { session }, { timeout: deadline, persistence: 'EPHEMERAL', ttl: 20_000 }),
      )
      return
    }

    const startedAt = world.now()
    const present = await this.calls.attempt('values', actor, async () => {
      const found: Presence[] = []
      for await (const presence of map.values({ timeout: deadline })) found.push(presence)
      return found
    })

    for (const { session } of present ?? []) {
      const endedAt = this.endedAt.get(session) ?? Infinity
      // A client that recovers its session may have written under the session before.
      if (endedAt < startedAt && this.calls.options.recovery === 'close')
        this.calls.ports.fail(
          'session-cleanup',
          `/ephemeral has a value of session ${session} at ${startedAt} ms, but the session ended at ${endedAt} ms`,
        )
    }
  }
}
