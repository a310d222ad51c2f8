import type { RecordedOperation } from '../history.ts'
import { unknownOutput } from '../model.ts'
import type { SimplerCheck, Model, JudgedOperations, Turn, UnknownOutput } from '../model.ts'
import type { QueueInput, QueueOutput, QueueItem } from './queue-operations.ts'
import { isEmptyAfter, QueueOrder, type Span } from './queue-order.ts'
import { describeCall, okText, scalarText } from './text.ts'

/** The items, oldest first. */
export type QueueState = readonly QueueItem[]

/**
 * A first-in-first-out queue that delivers each item once.
 *
 * The check takes longer the more items are in the queue, so use a new queue from time to time in a long test. Enqueue each item
 * only once: then the order in which items are dequeued shows the order in which they were enqueued, which makes the check much
 * faster.
 */
export function queueModel(): Model<QueueState, QueueInput, QueueOutput> {
  return {
    name: 'queue',
    init: () => [],
    step: stepQueue,
    key: (state) => state.map(scalarText).join(' '),
    isRead: (input, output) =>
      input.type === 'peek' || input.type === 'size' || (input.type === 'dequeue' && (output ?? null) === null),
    describe: describeQueue,
    stateAfter: (input, output) => (isEmptyAfter(input, output) ? [] : undefined),
    simplify: simplifyQueue,
  }
}

/**
 * Uses the outputs of all operations: an item that is dequeued before another one must have been enqueued before it. Without
 * this, the search would try every order of items that were enqueued at the same time.
 */
function simplifyQueue({
  definite,
  uncertain,
}: JudgedOperations<QueueInput, QueueOutput>): SimplerCheck<QueueState, QueueInput, QueueOutput> {
  const order = new QueueOrder(definite, uncertain)
  const { dequeueSpans, returnedItems, anyItem, unknownDequeues } = order
  const dequeuedFrom = (item: QueueItem): number =>
    dequeueSpans.get(item)?.from ?? (returnedItems.has(item) ? -Infinity : order.unknownDequeuesFrom)
  const mayComeAfter = (state: QueueState, { to }: Span): boolean =>
    state.every((item) => dequeuedFrom(item) <= to) && state.filter((item) => item === anyItem).length <= unknownDequeues

  const step: Model<QueueState, QueueInput, QueueOutput>['step'] = (state, input, output) => {
    // When another operation is known to have dequeued the item, this one cannot have.
    if (input.type === 'dequeue' && output === unknownOutput)
      return state[0] === undefined || dequeueSpans.has(state[0]) ? undefined : state.slice(1)
    if (input.type !== 'enqueue') return stepQueue(state, input, output)

    const dequeueSpan = dequeueSpans.get(input.value)
    if (dequeueSpan !== undefined && !mayComeAfter(state, dequeueSpan)) return undefined

    return [...state, returnedItems.has(input.value) ? input.value : anyItem]
  }

  const turnOf = ({ input, output, call, return: returned }: RecordedOperation<QueueInput, QueueOutput>): Turn | undefined => {
    // It found the queue empty, so it comes after all items that were dequeued before, and before all items that are dequeued
    // later.
    if (isEmptyAfter(input, output)) return { from: call, to: returned! }
    if (input.type !== 'enqueue') return undefined
    if (returnedItems.has(input.value)) return dequeueSpans.get(input.value)

    // It comes after every item that is known to be dequeued. The exceptions are items that dequeues of unknown outcome may have
    // removed.
    return { from: order.unknownDequeuesFrom, usualFrom: Infinity, to: Infinity }
  }

  return {
    model: { ...queueModel(), step },
    definite: order.definite,
    uncertain: order.uncertain,
    turnOf,
    maxExceptions: unknownDequeues,
  }
}

function stepQueue(state: QueueState, input: QueueInput, output: QueueOutput | UnknownOutput): QueueState | undefined {
  const isSeen = output !== unknownOutput
  const isOldest = (output ?? null) === (state[0] ?? null)
  switch (input.type) {
    case 'enqueue':
      return [...state, input.value]
    case 'dequeue':
      return isSeen && !isOldest ? undefined : state.slice(1)
    case 'peek':
      return isSeen && !isOldest ? undefined : state
    case 'size':
      return isSeen && output !== state.length ? undefined : state
  }
}

function describeQueue(input: QueueInput, output: QueueOutput | UnknownOutput): string {
  if (input.type === 'enqueue') return describeCall(`enqueue ${scalarText(input.value)}`, output, okText)
  return describeCall(input.type, output, (seen) => ((seen ?? null) === null ? 'empty' : scalarText(seen ?? null)))
}
