import type { History, RecordedOperation } from './history.ts'
import { unknownOutput } from './model.ts'
import type { Model, JudgedOperations, UnknownOutput } from './model.ts'

/** The operations of one key. */
export interface Partition<Input, Output> extends JudgedOperations<Input, Output> {
  readonly key: string
}

/** The output of an operation as the methods of a model expect it. */
export function outputOf<Input, Output>(operation: RecordedOperation<Input, Output>): Output | UnknownOutput {
  return operation.outcome === 'ok' ? (operation.output as Output) : unknownOutput
}

/**
 * Splits a history by key: the history is linearizable if and only if each part is (Herlihy and Wing call this locality). Failed
 * operations and reads of unknown outcome are left out, because they cannot contradict anything.
 */
export function partition<State, Input, Output>(
  history: History<Input, Output>,
  model: Model<State, Input, Output>,
): Partition<Input, Output>[] {
  const parts = new Map<string, { definite: RecordedOperation<Input, Output>[]; uncertain: RecordedOperation<Input, Output>[] }>()
  for (const operation of history.operations) {
    const { key, input, outcome } = operation
    if (outcome === 'failed' || (outcome === 'unknown' && model.isRead(input, unknownOutput))) continue

    let part = parts.get(key)
    if (part === undefined) parts.set(key, (part = { definite: [], uncertain: [] }))
    const list = outcome === 'ok' ? part.definite : part.uncertain
    list.push(operation)
  }

  return [...parts].map(([key, part]) => ({ key, ...part }))
}
