import type { inTransaction, ResourceType } from '@copycat/core'
import type { Duration, PointInTime, SessionId } from '@copycat/utils'

/** A stored value as a query sees it. It is a copy, so changing it would have no effect. */
export type Frozen<T> = T extends Date | ArrayBufferView | { readonly [Symbol.toStringTag]: `Temporal.${string}` }
  ? T
  : T extends object
    ? { readonly [K in keyof T]: Frozen<T[K]> }
    : T

/**
 * Which rows of a table to visit.
 * @inline
 */
export interface TableRange {
  /** Only keys that begin with this. */
  readonly prefix?: string | undefined
  /** Only keys that come after this one, so lower ones with `reverse`. Pass the last key of a page to get the next page. */
  readonly after?: string | undefined
  /** Only this key and higher ones, even with `reverse`. */
  readonly from?: string | undefined
  /** Only keys that are lower than this one, even with `reverse`. */
  readonly to?: string | undefined
  /**
   * Begins with the highest key of the range.
   * @default false
   */
  readonly reverse?: boolean | undefined
  /**
   * Stops after this many rows.
   * @default `Infinity`
   */
  readonly limit?: number | undefined
}

/**
 * A table, as a query sees it. Keys are well-formed strings of up to 2,048 characters. A longer key throws a `TooLargeError`. Any
 * other key throws a `TypeError`, and so does `table[key]`.
 */
export interface ReadonlyTable<V> {
  readonly size: number
  /** The row's value, or undefined if there is no such row. */
  get(key: string): Frozen<V> | undefined
  /** Whether there is a row with this key. */
  has(key: string): boolean
  /**
   * The rows in the order of their keys, by UTF-16 code units. The table may change during the iteration. Each row counts as one
   * of the handler's 10,000 steps.
   * @throws {ConfigurationError} for an unknown option.
   */
  entries(range?: TableRange): Iterable<[key: string, value: Frozen<V>]>
}

/** A part of the state that may be large: values under keys. As in a `Map`, changing a row's object changes the row. */
export interface Table<V> extends Omit<ReadonlyTable<V>, 'get' | 'entries'> {
  /** The row's value, or undefined if there is no such row. Changing the returned object changes the row. */
  get(key: string): V | undefined
  /** See {@link ReadonlyTable.entries}. */
  entries(range?: TableRange): Iterable<[key: string, value: V]>
  /**
   * Stores the value as it is when the handler returns.
   * @throws {TypeError} when it is `undefined`, or not plain data.
   */
  set(key: string, value: V): void
  /** @returns whether the key existed. */
  delete(key: string): boolean
}

/**
 * When a timer fires: `after` a duration, or `at` a date. A number for `at` means milliseconds since 1970.
 * @inline
 */
export type TimerOptions = (
  | { readonly after: Duration; readonly at?: never }
  | { readonly at: number | PointInTime; readonly after?: never }
) & {
  /**
   * Whether it fires earlier if the caller's session ends. Only commands may set this.
   * @default false
   */
  readonly orSessionEnd?: boolean
}

/**
 * The timers of one name. There is at most one for each key (up to 2,048 characters), and its handler gets the key.
 * @inline
 */
export interface NamedTimers {
  /** Sets the timer of this key, replacing any earlier timer of the key. */
  set(key: string, options: TimerOptions): void
  /** Whether the key has a timer that will still fire. */
  has(key: string): boolean
  /** @returns whether the key had a timer. */
  cancel(key: string): boolean
}

/**
 * Another resource that the handlers of a definition write to.
 * @inline
 */
export interface UsedResource {
  readonly path: string
  /** A class that supports transactions, such as `DistributedJobQueue<Mail>`. */
  readonly type: ResourceType
}

/**
 * The methods of a used resource that only write. They are those that `t.on(resource)` has in a transaction.
 * @inline
 */
export type WritesOf<Used> = Used extends { readonly type: new (context: never) => { [inTransaction](parts: never): infer View } }
  ? { readonly [Name in keyof View as View[Name] extends (...all: never) => PromiseLike<unknown> ? never : Name]: View[Name] }
  : never

/** The first argument of a query. It works only until the handler returns. */
export interface QueryContext<State, Code extends string = never> {
  readonly state: { readonly [K in keyof State]: State[K] extends Table<infer V> ? ReadonlyTable<V> : Frozen<State[K]> }
  /**
   * The cluster's time of day, in milliseconds since 1970, which timers follow too. From one command to the next it steps back
   * only if the clocks of most members are set back.
   */
  readonly now: number
  /** The caller's session. In `onSessionEnd` it is the session that has ended; in a timer and in a migration it is 0. */
  readonly session: SessionId
  /**
   * Ends the handler and drops its changes, even if the handler catches what this throws. The caller gets an `ApplicationError`
   * with this code and the outcome `not-applied`.
   * Write `return c.fail(…)`, or TypeScript does not narrow types after the call.
   * @param message @default the code
   * @param data becomes `error.data`: plain data of at most 2,048 bytes.
   */
  fail(code: Code, message?: string, data?: unknown): never
}

/** The first argument of a command, timer or hook. Its changes take effect when it returns, and not if it throws. */
export interface CommandContext<
  State,
  Code extends string = never,
  Events = object,
  Timer extends string = never,
  Uses = object,
> extends Omit<QueryContext<State, Code>, 'state'> {
  readonly state: { -readonly [K in keyof State]: State[K] }
  readonly timers: { readonly [Name in Timer]: NamedTimers }
  /**
   * The resources that the definition `uses`, as in `c.uses.mails.add(mail)`. These writes take effect exactly once, together
   * with the handler's own changes. If a resource is missing, over quota or rejects a write, the handler fails as a whole.
   */
  readonly uses: { readonly [Name in keyof Uses]: WritesOf<Uses[Name]> }
  /**
   * Returns an integer above all that this resource has returned. Unlike a counter in the state, it is not used again after a
   * restore, because it is at least the cluster's time in microseconds.
   */
  nextId(): number
  /** Sends a copy of the value to those who are listening for this event now. It is not kept for later listeners. */
  emit<Name extends keyof Events>(
    name: Name,
    ...value: undefined extends Events[Name] ? [value?: Frozen<Events[Name]>] : [value: Frozen<Events[Name]>]
  ): void
}

/**
 * The context of a definition's commands, for a function that several handlers share.
 * @typeParam Parts the type of an object with the definition's `state`, and any of its `events`, `uses` and `errors`.
 * @typeParam Timer the names of the timers that the function uses.
 * @example
 * ```ts
 * const parts = { state: { left: 10 }, errors: ['SOLD_OUT'] as const }
 * const take = (c: CommandContextOf<typeof parts>, count: number) =>
 *   count > c.state.left ? c.fail('SOLD_OUT') : (c.state.left -= count)
 * const Seats = defineResource({ name: 'seats', ...parts, commands: { one: (c) => take(c, 1), pair: (c) => take(c, 2) } })
 * ```
 */
export type CommandContextOf<Parts extends { readonly state: object }, Timer extends string = never> = CommandContext<
  Parts['state'],
  Parts extends { readonly errors: readonly (infer Code extends string)[] } ? Code : never,
  Parts extends { readonly events: infer Events } ? Events : object,
  Timer,
  Parts extends { readonly uses: infer Uses } ? Uses : object
>
