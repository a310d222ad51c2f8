import { describeFailure } from './failure.ts'
import type { Failure } from './failure.ts'
import type { History } from './history.ts'
import { ExactMemo, HashMemo } from './memo.ts'
import type { Memo } from './memo.ts'
import type { Model } from './model.ts'
import { type Partition, partition } from './partition.ts'
import { Search } from './search.ts'
import type { SearchResult, Verdict } from './search.ts'
import { Turns } from './turns.ts'

/** Options of {@link check}. */
export interface CheckOptions {
  /**
   * How many calls of `model.step` are allowed for one key before its verdict is `unknown`. `Infinity` means no limit: the time
   * and the memory of some histories then grow exponentially with the number of operations that overlap.
   * @default 10_000_000
   */
  readonly maxSteps?: number
}

/** The result of {@link check}. */
export interface CheckResult<Input = unknown, Output = unknown> {
  /**
   * - `linearizable`: there is an order of all operations that explains every output.
   * - `illegal`: there is no such order. {@link failure} says which operation is impossible.
   * - `unknown`: `maxSteps` was reached for some keys, and no other key is illegal. Treat this as a failed check.
   */
  readonly verdict: Verdict
  /** How many keys were checked. */
  readonly partitions: number
  /** How many operations were checked. Failed operations and reads of unknown outcome are left out. */
  readonly operations: number
  /** Calls of `model.step`. */
  readonly steps: number
  /** Present when the verdict is `illegal`: the first part that is not linearizable. Later parts were not checked. */
  readonly failure?: Failure<Input, Output>
  /** Present when the verdict is `unknown`: the keys for which `maxSteps` was reached. */
  readonly undecided?: readonly string[]
}

/**
 * Creates the memo of a search. The quick one may report a violation where there is none, so the exact one confirms each
 * violation.
 */
export interface MemoFactories {
  quick(): Memo
  exact(): Memo
}

const stepsMaxDefault = 10_000_000

/**
 * Checks whether a history is linearizable: whether one object that does one operation at a time can have given these outputs,
 * with each operation at some moment between its call and its return.
 *
 * Synchronous. Takes milliseconds for most histories, and never more than three times `maxSteps` steps for one key.
 * @throws {RangeError} when `maxSteps` is not a positive number.
 */
export function check<State, Input, Output>(
  history: History<Input, Output>,
  model: Model<State, Input, Output>,
  options: CheckOptions = {},
): CheckResult<Input, Output> {
  return checkWith(history, model, options, { quick: () => new HashMemo(), exact: () => new ExactMemo() })
}

/** {@link check} with memos that the caller provides. */
export function checkWith<State, Input, Output>(
  history: History<Input, Output>,
  model: Model<State, Input, Output>,
  options: CheckOptions,
  memos: MemoFactories,
): CheckResult<Input, Output> {
  const maxSteps = options.maxSteps ?? stepsMaxDefault
  if (!(maxSteps > 0)) throw new RangeError(`maxSteps must be a positive number, but is ${maxSteps}`)

  const partitions = partition(history, model)
  const undecided: string[] = []
  let steps = 0
  let failure: Failure<Input, Output> | undefined

  for (const part of partitions) {
    const result = judge(part, model, maxSteps, memos)
    steps += result.steps
    if (result.verdict === 'unknown') undecided.push(part.key)
    if (result.verdict !== 'illegal' || result.best === undefined) continue

    failure = describeFailure(part, model, result.best)
    break
  }

  const operations = partitions.reduce((sum, { definite, uncertain }) => sum + definite.length + uncertain.length, 0)
  const counts = { partitions: partitions.length, operations, steps }
  if (failure !== undefined) return { verdict: 'illegal', ...counts, failure }

  return undecided.length > 0 ? { verdict: 'unknown', ...counts, undecided } : { verdict: 'linearizable', ...counts }
}

/** Searches for an order of the operations of one part. */
function judge<State, Input, Output>(
  part: Partition<Input, Output>,
  model: Model<State, Input, Output>,
  maxSteps: number,
  memos: MemoFactories,
): SearchResult<State> {
  const simpler = model.simplify?.(part)
  if (simpler === undefined) {
    const quick = new Search(model, part, memos.quick(), maxSteps).run()
    // Two positions of the search with the same hash may have hidden a valid order.
    return quick.verdict === 'illegal' ? confirmed(quick, new Search(model, part, memos.exact(), maxSteps).run()) : quick
  }

  const turns = (): Turns =>
    new Turns(
      simpler.definite.map((operation) => simpler.turnOf(operation)),
      simpler.maxExceptions,
    )

  const quick = new Search(simpler.model, simpler, memos.quick(), maxSteps, turns()).run()
  if (quick.verdict !== 'illegal') return quick

  // The original operations make the better report, so the failure comes from a search of these whenever possible.
  const plain = confirmed(quick, new Search(model, part, memos.exact(), maxSteps).run())
  if (plain.verdict !== 'unknown') return plain

  const exact = confirmed(plain, new Search(simpler.model, simpler, memos.exact(), maxSteps, turns()).run())
  return plain.best === undefined ? exact : { ...exact, best: plain.best }
}

function confirmed<State>(before: SearchResult<State>, result: SearchResult<State>): SearchResult<State> {
  return { ...result, steps: before.steps + result.steps }
}
