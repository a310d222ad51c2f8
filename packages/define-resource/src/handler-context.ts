import { ApplicationError, maxErrorDataBytes } from '@copycat/protocol'
import type { DatedPosition } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import type { CommandContext, NamedTimers, Table, TableRange, TimerOptions } from './context-types.ts'
import { type AnyHandler, tableMark } from './definition.ts'
import { FireTimer } from './operations.ts'
import { serializedBytes } from './plain-value.ts'
import type { Revision } from './revisions.ts'
import type { StateStore } from './state-store.ts'
import { timerKey } from './timer-table.ts'

/** Latest date and longest delay of a timer, in milliseconds. */
const maxMillis = 2 ** 50

/** Matches what V8 says about a write to a frozen object. */
const frozenPattern = /^Cannot (add property|assign to read only property|delete property) /
const frozenAdvice =
  'The state has only the fields of its definition, and stored values are frozen: replace a value, as in '
  + 'c.state.tags = [...c.state.tags, tag], or use a table() with its get and set'

/**
 * A side effect of a handler that could not be rolled back: an event or a timer change. It is deferred until the handler returns.
 */
export type Effect =
  | { readonly kind: 'emit'; readonly name: string; readonly value: unknown }
  | { readonly kind: 'set'; readonly timer: FireTimer; readonly when: { readonly after: number } | { readonly at: number } }
  | { readonly kind: 'cancel'; readonly name: string; readonly key: string }

/** One call of a handler. */
export interface Invocation {
  readonly store: StateStore
  readonly position: DatedPosition
  readonly session: SessionId
  /** Whether the resource will be notified when {@link session} ends. Timers with `orSessionEnd` need that. */
  readonly tracksSession: boolean
  /** Collects the handler's events and timer changes. Undefined in a query, which may have none. */
  readonly effects: Effect[] | undefined
}

/**
 * Provides the context argument `c` to the handlers of one code revision. All resources of the type share it, because one for
 * each would take more memory than most states. Handlers are synchronous, so only one uses it at a time.
 */
export class HandlerContext {
  private readonly revision: Revision
  private readonly c: CommandContext<object>
  private invocation: Invocation | undefined

  constructor(revision: Revision) {
    this.revision = revision
    const state = {}
    for (const [field, initial] of revision.fields) Object.defineProperty(state, field, this.property(field, initial))
    const timers = Object.fromEntries(Array.from(revision.timers.keys(), (name) => [name, this.timers(name)]))
    const running = (): Invocation => this.running()
    this.c = Object.freeze({
      state: Object.freeze(state),
      timers: Object.freeze(timers),
      get now() {
        return running().position.timeOfDay
      },
      get session() {
        return running().session
      },
      get index() {
        return running().position.index
      },
      emit: (name: string, value?: unknown) => this.emit(name, value),
      fail: (code: string, message?: string, data?: unknown) => this.fail(code, message ?? code, data),
    })
  }

  /**
   * Calls a handler.
   * @param name of its command or query. Timers and migrations have no result, and their errors get their names later.
   * @returns a copy of what a command or query has returned.
   * @throws what it throws; {TypeError} if it is asynchronous.
   */
  call(handler: AnyHandler, input: unknown, invocation: Invocation, name?: string): unknown {
    this.invocation = invocation
    try {
      const result = handler(this.c, input)
      // Copy before the invocation ends, because the result may hold `c.state`.
      if (typeof (result as Partial<PromiseLike<unknown>> | null | undefined)?.then !== 'function')
        return name === undefined ? undefined : invocation.store.copy(result)
      // The rest of the async handler will throw when it uses `c`. That must not be an unhandled rejection.
      ;(result as PromiseLike<unknown>).then(undefined, () => undefined)
      throw new TypeError(`${name ?? 'the handler'} has returned a promise, but handlers must be synchronous`)
    } catch (error) {
      if (!(error instanceof TypeError && frozenPattern.test(error.message))) throw error
      throw new TypeError(`${error.message}. ${frozenAdvice}`, { cause: error })
    } finally {
      this.invocation = undefined
    }
  }

  private running(): Invocation {
    if (this.invocation === undefined) throw new TypeError('the handler has ended: handlers must be synchronous')
    return this.invocation
  }

  private changing(): Invocation & { readonly effects: Effect[] } {
    const invocation = this.running()
    if (invocation.effects === undefined) throw new TypeError('a query must change nothing: make it a command')
    return invocation as Invocation & { readonly effects: Effect[] }
  }

  private property(field: string, initial: unknown): PropertyDescriptor {
    if (initial === tableMark) {
      const rows = tableOf(
        field,
        () => this.running().store,
        () => this.changing().store,
      )
      const set = (): never => {
        throw new TypeError(`the table ${field} cannot be replaced: set or delete its rows`)
      }
      return { enumerable: true, get: () => rows, set }
    }
    return {
      enumerable: true,
      get: () => {
        const { store } = this.running()
        return store.read(store.data.has(field) ? store.data.get(field) : initial)
      },
      set: (value: unknown) => this.changing().store.set(field, value),
    }
  }

  private timers(name: string): NamedTimers {
    return Object.freeze({
      set: (key: string, options: TimerOptions) => {
        const { store, effects, session, tracksSession } = this.changing()
        const { after, at, orSessionEnd = false } = options
        const millis = after ?? at
        if (typeof millis !== 'number' || !(Math.abs(millis) < maxMillis) || (after !== undefined && at !== undefined))
          throw new TypeError(`the timer ${name} needs either after or at, as a finite number of milliseconds`)
        if (orSessionEnd && !tracksSession)
          throw new TypeError('only a command can set a timer with orSessionEnd, and not one that is allowedOverQuota')
        store.set(timerKey(name, checkedKey(key)), true)
        const timer = new FireTimer(name, key, orSessionEnd ? session : 0)
        effects.push({ kind: 'set', timer, when: at === undefined ? { after: millis } : { at } })
      },
      has: (key: string) => this.running().store.data.has(timerKey(name, checkedKey(key))),
      cancel: (key: string) => {
        const { store, effects } = this.changing()
        const wasSet = store.delete(timerKey(name, checkedKey(key)))
        if (wasSet) effects.push({ kind: 'cancel', name, key })
        return wasSet
      },
    })
  }

  private emit(name: string, value: unknown): void {
    const { store, effects } = this.changing()
    if (!this.revision.events.has(name)) throw new TypeError(`the event '${name}' is not in the events of the definition`)
    effects.push({ kind: 'emit', name, value: store.copy(value) })
  }

  private fail(code: string, message: string, data: unknown): never {
    const copy = this.running().store.copy(data)
    if (!this.revision.errors.has(code)) throw new TypeError(`the code '${code}' is not in the errors of the definition`)
    if (copy !== undefined && serializedBytes(copy) > maxErrorDataBytes)
      throw new TypeError(`the data of the error ${code} must have at most ${maxErrorDataBytes} bytes`)
    throw new ApplicationError(message, { code, data: copy, outcome: 'not-applied' })
  }
}

/** The `Table` object of one field. All resources of the type share it; it works on the state of the one whose handler runs. */
function tableOf(field: string, reading: () => StateStore, changing: () => StateStore): Table<unknown> {
  const keyOf = (key: string): string => `${field}\0${checkedKey(key)}`
  const table: Table<unknown> = {
    get size() {
      return rowCount(reading(), field)
    },
    get(key) {
      const store = reading()
      return store.read(store.data.get(keyOf(key)))
    },
    has: (key) => reading().data.has(keyOf(key)),
    set(key, value) {
      if (value === undefined) throw new TypeError(`a row of ${field} must not be undefined: delete it instead`)
      changing().set(keyOf(key), value)
    },
    delete: (key) => changing().delete(keyOf(key)),
    *entries(range: TableRange = {}) {
      if (typeof range !== 'object') throw new TypeError('entries takes an object with prefix and after')
      const store = reading()
      const prefix = keyOf(range.prefix ?? '')
      const next = range.after === undefined ? prefix : `${keyOf(range.after)}\0`
      for (const [key, stored] of store.data.entries(next > prefix ? next : prefix)) {
        if (!key.startsWith(prefix)) return
        store.step()
        yield [key.slice(field.length + 1), store.read(stored)]
      }
    },
  }
  // Without these traps, `if (c.state.seats[seat])` would find every seat free, and nobody would be told.
  const refuse = (): never => {
    throw new TypeError(`${field} is a table, not an object: use its get, has, set, delete, size or entries`)
  }
  return new Proxy(Object.freeze(table), {
    // Which symbols Node.js looks up to log a value differs between its versions, and so between members.
    get: (_table, name) => (typeof name === 'symbol' || name in table ? table[name as keyof typeof table] : refuse()),
    set: refuse,
    deleteProperty: refuse,
    has: refuse,
    getOwnPropertyDescriptor: refuse,
    ownKeys: refuse,
  })
}

/** The number of rows in a table, without iterating over them. */
export function rowCount({ data }: StateStore, field: string): number {
  return data.countBetween(`${field}\0`, `${field}\x01`)
}

/** Rejects keys that are not well-formed strings: a snapshot writes keys as UTF-8, which cannot hold half a surrogate pair. */
function checkedKey(key: unknown): string {
  if (typeof key === 'string' && !/\p{Surrogate}/u.test(key)) return key
  throw new TypeError(`a key must be a well-formed string, but is ${typeof key === 'string' ? 'not well-formed' : typeof key}`)
}
