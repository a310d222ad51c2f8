/** The name of a client in reports. Only a label: one client may have several operations open. */
export type ClientId = string | number

/**
 * What the client knows about an operation.
 * - `ok`: it took effect between its call and its return, and returned its output.
 * - `failed`: it definitely had no effect and never will. The check ignores it.
 * - `unknown`: it may have taken effect at any time after its call, may still take effect, or never will.
 */
export type OperationOutcome = 'ok' | 'failed' | 'unknown'

/**
 * One call of a client, and what became of it.
 *
 * `call` and `return` are times of one clock that all clients share and that never goes back. Only their order matters. When an
 * operation returns at the same time at which another one is called, the two count as concurrent.
 */
export interface RecordedOperation<Input = unknown, Output = unknown> {
  readonly client: ClientId
  /** The object that it works on. Each key is checked separately. */
  readonly key: string
  readonly input: Input
  readonly outcome: OperationOutcome
  /** Present only when the outcome is `ok`, and absent then too when the operation returns nothing. */
  readonly output?: Output | undefined
  readonly call: number
  /** At least `call`. Absent when the outcome is `unknown`, because the operation may take effect at any later time. */
  readonly return?: number | undefined
  /** When it was called, for reports: milliseconds of the clock whose times the recorder was given. */
  readonly calledAt?: number | undefined
  /** When its client knew the outcome, for reports. */
  readonly returnedAt?: number | undefined
}

/** What the clients called and what was returned, in the order of the calls. */
export class History<Input = unknown, Output = unknown> {
  readonly operations: readonly RecordedOperation<Input, Output>[]

  /**
   * @param operations in any order. They are neither copied deeply nor changed.
   * @throws {TypeError} that names the operation and the broken rule.
   */
  constructor(operations: readonly RecordedOperation<Input, Output>[]) {
    this.operations = operations
      .map((operation, at) => checkedOperation<Input, Output>(operation, at))
      .sort((a, b) => a.call - b.call)
  }
}

function checkedOperation<Input, Output>(
  operation: RecordedOperation<Input, Output>,
  at: number,
): RecordedOperation<Input, Output> {
  if (operation.outcome === 'unknown') {
    if (operation.return !== undefined) throw new TypeError(`operation ${at}: return must be absent when the outcome is unknown`)
  } else if (operation.return === undefined || operation.return < operation.call)
    throw new TypeError(`operation ${at}: return must be a number that is at least call`)
  return operation
}
