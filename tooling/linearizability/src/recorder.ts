import { History } from './history.ts'
import type { ClientId, RecordedOperation, OperationOutcome } from './history.ts'

/** An operation whose outcome is not recorded yet. Call exactly one of these methods, once. */
export interface PendingOperation<Output> {
  /**
   * The operation returned `output`. Record this as soon as the client knows it: when an operation seems to take longer than it
   * did, violations can go unnoticed.
   */
  ok(output: Output, at?: number): void
  /** The operation definitely had no effect and never will. When in doubt, call {@link unknown}. */
  failed(at?: number): void
  /** The client cannot know whether or when the operation takes effect, for example after a timeout or a lost connection. */
  unknown(at?: number): void
}

/**
 * Records what the clients in one process do. For each operation of the system under test, call {@link invoke} right before the
 * request is sent, and record the outcome as soon as the client knows it.
 *
 * The order of these calls is the only time that the check uses, so no clock can distort it. The times `at` are for reports only:
 * milliseconds of any clock, real or simulated.
 */
export class HistoryRecorder<Input = unknown, Output = unknown> {
  readonly #operations: RecordedOperation<Input, Output>[] = []
  #now = 0

  /** How many operations were invoked so far, with any outcome or none. */
  get size(): number {
    return this.#operations.length
  }

  /**
   * Records that a client calls an operation.
   * @param client the name of the client. Reports draw one line for each client.
   * @param key the object that the operation works on.
   * @param input kept without a copy, so do not change it afterwards.
   */
  invoke(client: ClientId, key: string, input: Input, at?: number): PendingOperation<Output> {
    const position = this.#operations.length
    const call = ++this.#now

    // All records have the same fields in the same order, which makes the many reads of the checker fast.
    const record = (
      outcome: OperationOutcome,
      output: Output | undefined,
      end: number | undefined,
      returnedAt: number | undefined,
    ): void => {
      this.#operations[position] = { client, key, input, outcome, output, call, return: end, calledAt: at, returnedAt }
    }

    record('unknown', undefined, undefined, undefined)
    let isSettled = false
    const settle = (outcome: OperationOutcome, output: Output | undefined, returnedAt: number | undefined): void => {
      if (isSettled) throw new Error('the outcome of this operation is already recorded')
      isSettled = true
      record(outcome, output, outcome === 'unknown' ? undefined : ++this.#now, returnedAt)
    }

    return {
      ok: (output, returnedAt) => settle('ok', output, returnedAt),
      failed: (returnedAt) => settle('failed', undefined, returnedAt),
      unknown: (returnedAt) => settle('unknown', undefined, returnedAt),
    }
  }

  /** The history up to now. Operations without an outcome have the outcome `unknown` in it. Recording may go on afterwards. */
  history(): History<Input, Output> {
    return new History(this.#operations)
  }
}
