import { callbackify } from 'node:util'
import type { DistributedMap } from '@copycat/resources-collections'
import { checkInteger, checkOptions } from '@copycat/utils'
import { type SessionData, Store } from 'express-session'

/** Options of a {@link CopycatStore}. */
export interface CopycatStoreOptions {
  /** How long an unused session lasts if its cookie has no `maxAge`, in milliseconds. @default 86_400_000, a day */
  readonly ttl?: number
}

type Callback<T = void> = (error: unknown, result?: T) => void

/**
 * A session store on a replicated map. The cluster removes sessions that nobody has used for the `maxAge` of their cookie.
 * Errors of the map's calls are passed to the callbacks unchanged.
 */
export class CopycatStore extends Store {
  private readonly map: DistributedMap<string, string>
  private readonly ttl: number

  /**
   * @param map holds nothing but the sessions of one application.
   * @throws {ConfigurationError}
   */
  constructor(map: DistributedMap<unknown, unknown>, options: CopycatStoreOptions = {}) {
    super()
    checkOptions(options, { ttl: (option, value) => checkInteger(option, value, 1) })
    this.map = map as DistributedMap<string, string>
    this.ttl = options.ttl ?? 86_400_000
  }

  override get(sid: string, callback: Callback<SessionData | undefined>): void {
    answer(async () => {
      const text = await this.map.get(sid)
      return text === undefined ? undefined : decode(text)
    }, callback)
  }

  override set(sid: string, session: SessionData, callback?: Callback): void {
    answer(async () => {
      const ttl = this.ttlOf(session)
      // Use `setAll`: unlike `set`, it does not send back the previous value.
      if (ttl > 0) await this.map.setAll([[sid, encode(session)]], { ttl })
      else await this.map.delete(sid)
    }, callback)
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
      const text = encode(session)
      if (ttl <= 0 || (await this.map.replaceIf(sid, text, text, { ttl }))) return
      // The stored session differs or is gone. Update only its cookie, so that changes by a concurrent request are kept.
      await this.map.computeIfPresent(sid, (current) => encode({ ...decode(current), cookie: session.cookie }), { ttl })
    }, callback)
  }

  override all(callback: Callback<Record<string, SessionData>>): void {
    answer(async () => {
      const sessions: [string, SessionData][] = []
      for await (const [sid, text] of this.map.entries()) sessions.push([sid, decode(text)])
      return Object.fromEntries(sessions)
    }, callback)
  }

  override length(callback: Callback<number>): void {
    answer(() => this.map.size(), callback)
  }

  override clear(callback?: Callback): void {
    answer(() => this.map.clear(), callback)
  }

  private ttlOf({ cookie }: SessionData): number {
    return Math.ceil(cookie.originalMaxAge ?? this.ttl)
  }
}

/** Runs `call` and passes its result or error to a Node.js-style callback. Errors that the callback throws are not caught. */
function answer<T>(call: () => Promise<T>, callback: Callback<T> = () => undefined): void {
  callbackify(call)(callback)
}

/**
 * Encodes a session with its `maxAge` but without `expires`, so that the encoding of an unchanged session stays the same; see
 * `touch`. Express derives `expires` from `maxAge`.
 */
function encode(session: SessionData): string {
  const cookie = JSON.parse(JSON.stringify(session.cookie)) as SessionData['cookie']
  return JSON.stringify({ ...session, cookie: { ...cookie, expires: undefined, maxAge: cookie.originalMaxAge } })
}

function decode(text: string): SessionData {
  return JSON.parse(text) as SessionData
}
