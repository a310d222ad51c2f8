import type { RecordedOperation } from '../history.ts'
import { unknownOutput } from '../model.ts'
import type { SimplerCheck, Model, JudgedOperations, Turn, UnknownOutput } from '../model.ts'
import { describeCall, okText } from './text.ts'

/**
 * Operations of a counter.
 *
 * | input | output |
 * |---|---|
 * | `{ type: 'get' }` | the value |
 * | `{ type: 'increment' }` | the value afterwards. Absent: not checked |
 * | `{ type: 'add', delta }`; `delta` may be negative | the value afterwards. Absent: not checked |
 */
export type CounterInput =
  | { readonly type: 'get' }
  | { readonly type: 'increment' }
  | { readonly type: 'add'; readonly delta: number }

export type CounterOutput = number | undefined

/**
 * A number that clients read and add to. Histories without negative amounts are checked much faster, because the returned values
 * then show the order of the operations.
 */
export function counterModel(initial: number = 0): Model<number, CounterInput, CounterOutput> {
  return {
    name: 'counter',
    init: () => initial,
    step: stepCounter,
    key: (state) => state,
    isRead: (input) => input.type === 'get',
    describe: (input, output) =>
      describeCall(input.type === 'add' ? `add ${input.delta}` : input.type, output, (value) =>
        value === undefined ? okText() : String(value),
      ),
    stateAfter: (_input, output) => (output === unknownOutput ? undefined : output),
    simplify: (operations) => simplifyCounter(operations, initial),
  }
}

/**
 * Uses the returned values of all operations: an operation whose value nobody saw must not skip a value that another operation
 * still has to see. Without this, the search would try every combination of operations of unknown outcome.
 */
function simplifyCounter(
  { definite, uncertain }: JudgedOperations<CounterInput, CounterOutput>,
  initial: number,
): SimplerCheck<number, CounterInput, CounterOutput> | undefined {
  if ([...definite, ...uncertain].some(({ input }) => amountOf(input) < 0)) return undefined

  const seen = definite.filter(({ output }) => output !== undefined)
  const isAddition = ({ input }: RecordedOperation<CounterInput, CounterOutput>): boolean => amountOf(input) > 0

  // The values that the operations must find, ascending.
  const foundBy = (operations: readonly RecordedOperation<CounterInput, CounterOutput>[]): Float64Array =>
    Float64Array.from(operations, ({ input, output }) => output! - amountOf(input)).sort()
  const foundByAdditions = foundBy(seen.filter(isAddition))
  const foundByOthers = foundBy(seen.filter((operation) => !isAddition(operation)))

  const step: Model<number, CounterInput, CounterOutput>['step'] = (state, input, output) => {
    const next = stepCounter(state, input, output)
    if (next === undefined || next === state || (output !== unknownOutput && output !== undefined)) return next

    // An operation that adds to a value from `state` up to `next` has not come yet and would be skipped. One that adds nothing
    // may have come already when it found `state` itself.
    const isSkipping = firstFrom(foundByAdditions, state) < next || firstFrom(foundByOthers, state, true) < next
    return isSkipping ? undefined : next
  }

  const turnOf = ({ output }: RecordedOperation<CounterInput, CounterOutput>): Turn | undefined =>
    output === undefined ? undefined : { from: output, to: output }
  return { model: { ...counterModel(initial), step }, definite, uncertain, turnOf, maxExceptions: 0 }
}

/** The first of the ascending values that is at least `least`, or above `least` with `isAbove`. `Infinity` when there is none. */
function firstFrom(values: Float64Array, least: number, isAbove = false): number {
  let low = 0
  let high = values.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (values[middle]! < least || (isAbove && values[middle] === least)) low = middle + 1
    else high = middle
  }

  return values[low] ?? Infinity
}

function amountOf(input: CounterInput): number {
  if (input.type === 'get') return 0
  return input.type === 'add' ? input.delta : 1
}

function stepCounter(state: number, input: CounterInput, output: CounterOutput | UnknownOutput): number | undefined {
  const next = state + amountOf(input)
  return output === unknownOutput || output === undefined || output === next ? next : undefined
}
