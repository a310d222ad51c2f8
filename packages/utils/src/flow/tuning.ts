/**
 * Constants that our own code overrides, mostly so that a short test or simulation reaches a limit. They are not options: users
 * cannot set them, and nothing validates them. The package that reads one has its value.
 */
export interface Tuning {
  /** Client: milliseconds in which a server must answer a request, before the client sends it to another one. */
  readonly requestTimeout?: number
  /** Client: commands that may be in flight, and as many queries. More wait in the client. */
  readonly maxInFlight?: number
  /** Client: operations that may wait. More are rejected with `OverloadedError`. */
  readonly maxQueueSize?: number
  /** Client: calls are rejected while more operations wait than the server answers in this many milliseconds. */
  readonly maxQueueDelay?: number
  /** Server: commands that may wait on the leader to be applied. More are rejected with `COPYCAT_OVERLOADED`. */
  readonly maxPendingCommands?: number
  /** Server: milliseconds that no read lease exceeds, and that every follower promises at least. */
  readonly leaseTimeout?: number
  /** Client: whether it goes wherever its server goes. A replica's server checks for itself which cluster it belongs to. */
  readonly followsServer?: boolean
  /** Client: whether a drain waits until locks, permits and leaderships are released. */
  readonly waitsForHolds?: boolean
  /** Storage: bytes of the log's end that stay in memory. Entries that are not synced yet stay in any case. */
  readonly cacheBytes?: number
}

/** A symbol, so that it cannot come from a configuration file, and is not reported as an unknown option. */
const key = Symbol.for('copycat.tuning')

/**
 * Spread the result into the options of a client, a `RaftServer` or a `Storage` to override its constants.
 * @experimental
 */
export function tuned(tuning: Tuning): object {
  return { [key]: tuning }
}

/**
 * Returns `constants`, with the values that {@link tuned} has put into `options`.
 * @experimental
 */
export function withTuning<T extends Tuning>(constants: T, options: object): T {
  const tuning = (options as { readonly [key]?: Tuning })[key] ?? {}
  return Object.fromEntries(Object.entries(constants).map(([name, value]) => [name, tuning[name as keyof Tuning] ?? value])) as T
}
