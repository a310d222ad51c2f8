import { callbackify } from 'node:util'
import type { DistributedMap } from '@copycat/resources-collections'
import { checkDuration, checkOptions, type Duration, SystemContext } from '@copycat/utils'
import { type SessionData, Store } from 'express-session'

/**
 * Options of a {@link CopycatStore}.
 * @experimental
 */
export interface CopycatStoreOptions {
  /**
   * How long an unused session lasts if its cookie has no `maxAge`, in milliseconds.
   * @default 86_400_000, a day
   */
  readonly ttl?: Duration
}

type Callback<T = void> = (error: unknown, result?: T) => void

/**
 * A session store on a replicated map. The cluster removes sessions that nobody has used for the `maxAge` of their cookie.
 * Errors of the map's calls are passed to the callbacks unchanged.
 *
 * Time in which the cluster is off counts too, to within a tenth of `maxAge`. Every request renews its session, so
 * `cookie.maxAge` always shows the full lifetime during a request.
 *
 * With `resave: false`, a request that doesn't change its session costs one read and one small write, and never overwrites the
 * changes of a concurrent request. If both change it, the last write wins, but a slow request never brings back a session that
 * has ended. For another timeout, pass `map.withOptions({ timeout })`.
 * @experimental
 */
export class CopycatStore extends Store {
  private readonly map: DistributedMap<string, string>
  private readonly ttl: number
  private readonly clock = new SystemContext()
  private readonly loadedIds = new WeakMap<SessionData, string>()

  /**
   * @param map holds nothing but the sessions of one application.
   * @throws {ConfigurationError}
   */
  constructor(map: DistributedMap<unknown, unknown>, options: CopycatStoreOptions = {}) {
    super()
    checkOptions(options, { ttl: checkDuration }, 'new CopycatStore(options)')
    this.map = map as DistributedMap<string, string>
    this.ttl = checkDuration('ttl', options.ttl ?? 86_400_000)
  }

  override get(sid: string, callback: Callback<SessionData | undefined>): void {
    answer(async () => {
      const text = await this.map.get(sid)
      return text === undefined ? undefined : this.decode(text)
    }, callback)
  }

  override set(sid: string, session: SessionData, callback?: Callback): void {
    answer(async () => {
      const ttl = this.ttlOf(session)
      if (ttl <= 0) await this.map.delete(sid)
      // A slow request must not bring back a session that a logout has destroyed since it was loaded.
      else if (this.loadedIds.get(session) === sid) await this.map.replace(sid, this.encode(session), { ttl })
      else await this.map.set(sid, this.encode(session), { ttl })
    }, callback)
  }

  /** Express calls this for a session that it has loaded, and not for a new one. */
  override createSession(...parameters: Parameters<Store['createSession']>): ReturnType<Store['createSession']> {
    const session = super.createSession(...parameters)
    this.loadedIds.set(session, session.id)
    return session
  }

  override destroy(sid: string, callback?: Callback): void {
    answer(async () => void (await this.map.delete(sid)), callback)
  }

  /**
   * Renews the time to live of a session. Express calls this at the end of each request that has not changed the session.
   */
  override touch(sid: string, session: SessionData, callback?: Callback): void {
    answer(async () => {
      const ttl = this.ttlOf(session)
      if (ttl <= 0) return void (await this.map.delete(sid))

      const text = this.encode(session)
      if (await this.map.compareAndSet(sid, text, text, { ttl })) return

      // The stored session differs or is gone. Update only its cookie, so that changes by a concurrent request are kept.
      const stored = await this.map.getVersioned(sid, { consistency: 'LINEARIZABLE' })
      if (stored === undefined) return

      // If one of these writes loses a race, the winner has just renewed or deleted the session, so there is no need to retry.
      const current = this.decode(stored.value)
      if (current === undefined) await this.map.deleteIfVersion(sid, stored.version)
      else await this.map.setIfVersion(sid, stored.version, this.encode({ ...current, cookie: session.cookie }), { ttl })
    }, callback)
  }

  override all(callback: Callback<Record<string, SessionData>>): void {
    answer(async () => Object.fromEntries(await this.unexpired()), callback)
  }

  override length(callback: Callback<number>): void {
    answer(async () => (await this.unexpired()).length, callback)
  }

  override clear(callback?: Callback): void {
    answer(() => this.map.clear(), callback)
  }

  private async unexpired(): Promise<[string, SessionData][]> {
    const sessions: [string, SessionData][] = []
    for await (const [sid, text] of this.map.entries()) {
      const session = this.decode(text)
      if (session !== undefined) sessions.push([sid, session])
    }
    return sessions
  }

  /**
   * Encodes a session with a deadline, which also passes while a machine is suspended. `touch` is cheapest
   * if the encoding of an unchanged session stays the same. So the deadline is rounded up to a tenth of the lifetime, and
   * `expires` is left out, which Express derives from `maxAge`.
   */
  private encode(session: SessionData): string {
    const ttl = this.ttlOf(session)
    const step = Math.ceil(ttl / 10)
    const deadline = Math.ceil((this.clock.wall() + ttl) / step) * step
    const cookie = JSON.parse(JSON.stringify(session.cookie)) as SessionData['cookie']
    return JSON.stringify([deadline, { ...session, cookie: { ...cookie, expires: undefined, maxAge: cookie.originalMaxAge } }])
  }

  /** @returns undefined if the session's deadline has passed. */
  private decode(text: string): SessionData | undefined {
    const [deadline, session] = JSON.parse(text) as [number, SessionData]
    return this.clock.wall() < deadline ? session : undefined
  }

  private ttlOf({ cookie }: SessionData): number {
    // After `cookie.expires = false`, it is `false` rather than null.
    return Math.ceil(typeof cookie.originalMaxAge === 'number' ? cookie.originalMaxAge : this.ttl)
  }
}

/** Runs `call` and passes its result or error to a Node.js-style callback. Errors that the callback throws are not caught. */
function answer<T>(call: () => Promise<T>, callback: Callback<T> = () => undefined): void {
  callbackify(call)(callback)
}
