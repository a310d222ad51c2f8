import type { RecordedOperation } from './history.ts'

/** Takes the place of the output when the outcome of an operation is unknown. */
export const unknownOutput: unique symbol = Symbol.for('copycat.linearizability.unknown-output') as never

export type UnknownOutput = typeof unknownOutput

/** Values that `===` compares and that JSON keeps unchanged. Encode other values as text. */
export type Scalar = string | number | boolean | null

/** The operations of a history that are checked together. */
export interface JudgedOperations<Input, Output> {
  /** Operations whose outcome is `ok`, sorted by call. */
  readonly definite: readonly RecordedOperation<Input, Output>[]
  /** Operations whose outcome is `unknown`, sorted by call. */
  readonly uncertain: readonly RecordedOperation<Input, Output>[]
}

/** An equivalent check that takes fewer steps: see `simplify` of {@link Model}. */
export interface SimplerCheck<State, Input, Output> extends JudgedOperations<Input, Output> {
  readonly model: Model<State, Input, Output>
  /**
   * What is known about the position of an operation in the order. It must be one of `definite`. Undefined: it may have any
   * position.
   */
  turnOf(operation: RecordedOperation<Input, Output>): Turn | undefined
  /** How many operations may come earlier than their `usualFrom` says. */
  readonly maxExceptions: number
}

/**
 * What is known about the position of an operation in the order: it comes after every operation whose `to` is less than its
 * `from`.
 */
export interface Turn {
  readonly from: number
  /**
   * Replaces `from` for all but a few operations: see `maxExceptions` of {@link SimplerCheck}.
   * @default `from`
   */
  readonly usualFrom?: number
  readonly to: number
}

/**
 * The specification against which histories are checked: what a correct object does when operations come one after another. All
 * methods are pure and never modify a state.
 */
export interface Model<State, Input, Output> {
  /** The name of the model in reports. */
  readonly name: string
  /** The state before the first operation. */
  init(): State
  /**
   * The state after an operation, or undefined when the operation cannot return this output in this state.
   *
   * With {@link unknownOutput}, the state if the operation takes effect. Undefined is allowed when it would have no effect,
   * because the search always tries to leave out an operation of unknown outcome too.
   *
   * A state may represent several possible states, for example a version that is only known to be above 7. Then the result
   * represents all the states to which the operation can lead.
   */
  step(state: State, input: Input, output: Output | UnknownOutput): State | undefined
  /** A value that is equal for equal states and different for different states. */
  key(state: State): Scalar
  /**
   * Whether an operation with this input and output leaves the object unchanged. Examples are a read, and a compare-and-set that
   * found another value. With {@link unknownOutput}: whether the object is unchanged for every possible output. The check ignores
   * such an operation.
   */
  isRead(input: Input, output: Output | UnknownOutput): boolean
  /** The operation as one line for reports, for example `write 3 -> ok`. */
  describe(input: Input, output: Output | UnknownOutput): string
  /**
   * The state right after an operation, when its input and output alone determine it, as with `write 3` or a read. With
   * {@link unknownOutput}, the state if the operation takes effect. Otherwise undefined.
   *
   * Only speed depends on this method. After an operation that overlaps no other and has such a state, the search never reorders
   * what came before. It also gives up an order as soon as no operation can lead to the state that the next one needs. Absent
   * means always undefined.
   */
  stateAfter?(input: Input, output: Output | UnknownOutput): State | undefined
  /**
   * Whether this operation hides the effect of the operation right before it, as a write that returns nothing does. It must then
   * be possible without the other one wherever it is possible after it, and lead to the same state (or to one that represents
   * more possible states).
   *
   * Only speed depends on this method: the search never places an operation of unknown outcome right before this one. Absent
   * means never.
   */
  overwrites?(input: Input, output: Output | UnknownOutput): boolean
  /**
   * An equivalent check that takes fewer steps: a model and operations that are linearizable if and only if the given operations
   * are.
   *
   * The model of this check may reject a state as soon as the outputs of later operations rule it out, and may treat states as
   * equal that no later operation can tell apart. Its operations may have narrower times, and a known outcome where other
   * operations prove it.
   *
   * Only speed depends on this method, and reports always show the given operations. Absent or undefined: there is no such check.
   */
  simplify?(operations: JudgedOperations<Input, Output>): SimplerCheck<State, Input, Output> | undefined
}
