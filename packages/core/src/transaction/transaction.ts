import type { Command, Query } from '@copycat/protocol'
import type { Resource } from '../resource.ts'

/**
 * Name of the method by which a resource offers its view to transactions: `[inTransaction](parts) { … }`. It is a string rather
 * than a symbol, so that code which is compiled with `isolatedDeclarations` can spell it out. Editors list such names last.
 */
export const inTransaction = '~inTransaction'

/**
 * The function of a transaction. It may run several times, so it must only calculate, and use resources only through `t`.
 * @inline
 */
export type TransactionBody<T> = (t: Transaction) => T | PromiseLike<T>

/** One run of a transaction's function. After the function has returned, this object and its views throw `ClosedError`. */
export interface Transaction {
  /**
   * Returns the transactional view of a resource: the methods that are safe in a transaction. Its reads see the writes of
   * this run. Its writes return nothing, and take effect together after the function has returned.
   * @throws {ConfigurationError} when the resource belongs to another client, or offers no view.
   */
  on<View>(resource: Transactional<View>): View
  /**
   * Makes the transaction take effect only if this client still holds the lock, leadership or job. Otherwise the transaction
   * rejects with `LockLostError`, and is not retried.
   * @throws {ConfigurationError} when it belongs to another client; {LockLostError} when the client knows that it is lost.
   */
  require(held: Guard): void
}

/** A resource that takes part in transactions. */
export interface Transactional<View> extends Resource {
  /** Makes a view. It is called for each `t.on`, so a view keeps no state of its own: `parts` has what was written. */
  [inTransaction](parts: TransactionParts): View
}

/** Something that a client holds for a while, such as a lock. A transaction can require it. */
export interface Guard {
  /**
   * The check by which servers verify that the client still holds it. For `t.require`.
   * @throws {LockLostError} when it is known to be lost.
   */
  precondition(): Precondition
}

/** A query, and the answer that it must give when the transaction takes effect. */
export interface Precondition<Answer = unknown> {
  readonly resource: Resource
  readonly query: Query<Answer>
  readonly answer: Answer
}

/** @internal How to ask a query that builds on earlier queries of its transaction. */
export interface ChainedRead<Answer> {
  /** Settles when the queries that it builds on are conditions of the transaction. If it rejects, so does the read. */
  readonly previous: Promise<unknown> | undefined
  /** What is sent in place of the query, which a server could understand only among the other conditions. */
  readonly request: Query<Answer>
  /** What to send next, if this answer says that the server has not seen the earlier queries. */
  fallback(answer: Answer): Query<Answer> | undefined
}

/**
 * What one run of a transaction reads and writes in one resource. Views are made of these calls. The state machine must have
 * registered each of the operations with a `check`.
 */
export interface TransactionParts extends Pick<Transaction, 'require'> {
  /**
   * Runs a query, once per run. The transaction takes effect only if the query still gives the same answer at that point. The
   * answer does not reflect the commands of this run.
   */
  read<Answer>(query: Query<Answer>): Promise<Answer>
  /**
   * As {@link read}, for a query whose encoded answer, if there is one, begins with a version as a varint. Only the version is
   * compared, so a large value is not written to the log.
   */
  readVersioned<Answer>(query: Query<Answer>): Promise<Answer>
  /** @internal As {@link read}, for a query that builds on earlier ones. */
  '~readChained'?<Answer>(query: Query<Answer>, chain: ChainedRead<Answer>): Promise<Answer>
  /**
   * Appends a command. Do not change it afterwards. Its result is dropped.
   * @param key names what the command sets. The command replaces an earlier one with the same key.
   */
  write(command: Command<unknown>, key?: string | number): void
  /**
   * Like `require`, for a guard that this run's commands release, such as a job attempt that they complete. The
   * transaction can then take effect only once, so it runs again even if its session has ended with an unknown outcome.
   */
  consume(guard: Guard): void
  /** The commands of this run for this resource, in order, by their keys. Commands without a key have a number. */
  readonly written: ReadonlyMap<string | number, Command<unknown>>
  /** Calls `callback` if the cluster confirms this run, before the transaction resolves. It must not throw. */
  onCommit(callback: () => void): void
  /**
   * If a definition's timer makes the writes, the time of day at which it was due, which is long ago if the cluster was off.
   * Undefined before revision 4.
   * @experimental
   */
  readonly dueAt?: number | undefined
  /**
   * In a definition's command: the trace context of its caller, if that has sent one.
   * @experimental
   */
  readonly traceContext?: string | undefined
}
