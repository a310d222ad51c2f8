import type { RecordedOperation } from './history.ts'
import type { Model } from './model.ts'
import { outputOf } from './partition.ts'
import type { Partition } from './partition.ts'
import type { BestAttempt } from './search.ts'

/** An operation with the text that reports show. */
export interface DescribedOperation<Input = unknown, Output = unknown> extends RecordedOperation<Input, Output> {
  /** The operation in the words of the model, for example `write 3 -> ok`. */
  readonly text: string
  /** Its position in {@link Failure.prefix}, counted from 1. Absent when it is not in there. */
  readonly order?: number
}

/** Why a history is illegal: the longest possible order of operations, and the operation that is impossible after it. */
export interface Failure<Input = unknown, Output = unknown> {
  readonly key: string
  /** Name of the model. */
  readonly model: string
  /**
   * The longest possible order that was found. Operations of unknown outcome are in it only where they must have taken effect.
   */
  readonly prefix: readonly DescribedOperation<Input, Output>[]
  /** The state after the prefix, as `key` of the model gives it. */
  readonly state: string
  /**
   * The operation that is impossible. It must take effect before everything that was called after its return, so no order can
   * leave it for later.
   */
  readonly blocked: DescribedOperation<Input, Output>
  /** The operations that overlap the blocked one. */
  readonly concurrent: readonly DescribedOperation<Input, Output>[]
  /** All operations of the key, by call. */
  readonly operations: readonly DescribedOperation<Input, Output>[]
}

/** Turns the best attempt of a failed search into a report of its operations. */
export function describeFailure<State, Input, Output>(
  partition: Partition<Input, Output>,
  model: Model<State, Input, Output>,
  best: BestAttempt<State>,
): Failure<Input, Output> {
  const orders = new Map(best.order.map((operation, at) => [operation, at + 1]))
  const described = [...partition.definite, ...partition.uncertain].map(
    (operation, number): DescribedOperation<Input, Output> => {
      const order = orders.get(number)
      return {
        ...operation,
        text: model.describe(operation.input, outputOf(operation)),
        ...(order === undefined ? {} : { order }),
      }
    },
  )

  const blocked = described[best.blocked]!
  const overlapsBlocked = (operation: RecordedOperation): boolean =>
    operation !== blocked && operation.call <= blocked.return! && (operation.return ?? Infinity) >= blocked.call
  const operations = [...described].sort((a, b) => a.call - b.call)

  return {
    key: partition.key,
    model: model.name,
    prefix: best.order.map((operation) => described[operation]!),
    state: String(model.key(best.state)),
    blocked,
    concurrent: operations.filter(overlapsBlocked),
    operations,
  }
}
