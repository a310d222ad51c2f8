import type { RecordedOperation } from '../history.ts'
import type { UnknownOutput } from '../model.ts'
import type { QueueInput, QueueOutput, QueueItem } from './queue-operations.ts'

type QueueOperation = RecordedOperation<QueueInput, QueueOutput>

/** The time in which an operation takes effect: neither before `from` nor after `to`. */
export interface Span {
  from: number
  to: number
}

/**
 * When an item is enqueued and when it is dequeued. An operation that finds the queue empty counts as an item that is enqueued
 * and dequeued at the same moment.
 */
interface Stay {
  readonly enqueue: Span
  readonly dequeue: Span
}

/** More rounds are hardly ever needed, and any number of rounds gives a correct result. */
const maxRounds = 20

/** What the operations of a queue show about the order and the times of one another. */
export class QueueOrder {
  /**
   * The operations with narrower times. An operation of unknown outcome is in here when it must have taken effect by some time.
   */
  readonly definite: readonly QueueOperation[]
  readonly uncertain: readonly QueueOperation[]
  /** When each item is dequeued, for the items that were enqueued once and dequeued once. */
  readonly dequeueSpans: ReadonlyMap<QueueItem, Span>
  /** The items that an operation returned. */
  readonly returnedItems: ReadonlySet<QueueItem>
  /** Takes the place of every item that no operation returned, because no output can tell these apart. */
  readonly anyItem: string
  /** How many dequeues have an unknown outcome. Each may have removed any of the items that no operation returned. */
  readonly unknownDequeues: number
  /** The earliest call of these dequeues. */
  readonly unknownDequeuesFrom: number

  constructor(definite: readonly QueueOperation[], uncertain: readonly QueueOperation[]) {
    const unknownOutcome = uncertain.filter(({ input }) => input.type === 'dequeue')
    this.unknownDequeues = unknownOutcome.length
    this.unknownDequeuesFrom = Math.min(...unknownOutcome.map(({ call }) => call), Infinity)

    const enqueues = new Map<QueueItem, QueueOperation[]>()
    for (const operation of [...definite, ...uncertain])
      if (operation.input.type === 'enqueue') listOf(enqueues, operation.input.value).push(operation)

    const dequeues = new Map<QueueItem, QueueOperation[]>()
    this.returnedItems = returnedItemsOf(definite, dequeues)
    let anyItem = 'any'
    while (enqueues.has(anyItem) || this.returnedItems.has(anyItem)) anyItem += '*'
    this.anyItem = anyItem

    const spans = new Map([...definite, ...uncertain].map((operation) => [operation, spanOf(operation)]))
    const dequeueSpans = new Map<QueueItem, Span>()
    const stays: Stay[] = []

    for (const [item, [enqueue, another]] of enqueues) {
      const [dequeue, third] = dequeues.get(item) ?? []
      if (another !== undefined || third !== undefined) continue

      if (dequeue !== undefined) {
        dequeueSpans.set(item, spans.get(dequeue)!)
        stays.push({ enqueue: spans.get(enqueue!)!, dequeue: spans.get(dequeue)! })
      } else if (!this.returnedItems.has(item) && enqueue!.outcome === 'ok')
        stays.push({ enqueue: spans.get(enqueue!)!, dequeue: { from: this.unknownDequeuesFrom, to: Infinity } })
    }

    for (const [{ input, output, outcome }, span] of spans)
      if (outcome === 'ok' && isEmptyAfter(input, output)) stays.push({ enqueue: span, dequeue: span })
    if (!narrow(stays)) for (const [operation, span] of spans) Object.assign(span, spanOf(operation))
    this.dequeueSpans = dequeueSpans

    const narrowed = [...spans].map(([operation, span]) => narrowedTo(operation, span)).sort((a, b) => a.call - b.call)
    this.definite = narrowed.filter(({ outcome }) => outcome === 'ok')
    this.uncertain = narrowed.filter(({ outcome }) => outcome !== 'ok')
  }
}

function spanOf({ call, return: returned }: QueueOperation): Span {
  return { from: call, to: returned ?? Infinity }
}

/** An operation that must have taken effect by some time counts as one of known outcome. */
function narrowedTo(operation: QueueOperation, { from, to }: Span): QueueOperation {
  return to === Infinity ? { ...operation, call: from } : { ...operation, call: from, outcome: 'ok', return: to }
}

/** @param dequeues receives the dequeues of each item. */
function returnedItemsOf(definite: readonly QueueOperation[], dequeues: Map<QueueItem, QueueOperation[]>): Set<QueueItem> {
  const returnedItems = new Set<QueueItem>()
  for (const operation of definite) {
    const { input, output } = operation
    if ((input.type !== 'dequeue' && input.type !== 'peek') || output === undefined || output === null) continue

    returnedItems.add(output)
    if (input.type === 'dequeue') listOf(dequeues, output).push(operation)
  }

  return returnedItems
}

function listOf<K, V>(lists: Map<K, V[]>, key: K): V[] {
  let list = lists.get(key)
  if (list === undefined) lists.set(key, (list = []))
  return list
}

/** Whether the operation, with this output, found the queue empty. */
export function isEmptyAfter({ type }: QueueInput, output: QueueOutput | UnknownOutput): boolean {
  return type === 'size' ? output === 0 : type !== 'enqueue' && (output ?? null) === null
}

/**
 * Narrows the times of all items: items that are enqueued earlier are dequeued earlier, and the reverse. @returns false when no
 * order is possible.
 */
function narrow(stays: readonly Stay[]): boolean {
  const enqueues = stays.map(({ enqueue }) => enqueue)
  const dequeueSpans = stays.map(({ dequeue }) => dequeue)
  for (let round = 0, isChanged = true; isChanged && round < maxRounds; round++) {
    isChanged = false
    for (const { enqueue, dequeue } of stays) isChanged = inOrder(enqueue, dequeue) || isChanged
    isChanged = follow(dequeueSpans, enqueues) || isChanged
    isChanged = follow(enqueues, dequeueSpans) || isChanged
    if (enqueues.some(isEmpty) || dequeueSpans.some(isEmpty)) return false
  }

  return true
}

function isEmpty({ from, to }: Span): boolean {
  return from > to
}

/** Narrows two times so that the first is not after the second. @returns whether a time changed. */
function inOrder(first: Span, second: Span): boolean {
  const isChanged = second.from < first.from || first.to > second.to
  second.from = Math.max(second.from, first.from)
  first.to = Math.min(first.to, second.to)
  return isChanged
}

/**
 * Narrows the times `on`: where `by[i]` ends before `by[j]` begins, `on[i]` comes before `on[j]`. @returns whether a time
 * changed.
 */
function follow(by: readonly Span[], on: readonly Span[]): boolean {
  const ends = [...by.keys()].sort((a, b) => by[a]!.to - by[b]!.to)
  const starts = [...by.keys()].sort((a, b) => by[a]!.from - by[b]!.from)
  let isChanged = false
  let latest = -Infinity
  let at = 0

  for (const next of starts) {
    for (; at < ends.length && by[ends[at]!]!.to < by[next]!.from; at++) latest = Math.max(latest, on[ends[at]!]!.from)
    if (on[next]!.from >= latest) continue

    on[next]!.from = latest
    isChanged = true
  }

  let earliest = Infinity
  at = starts.length - 1

  for (const before of ends.reverse()) {
    for (; at >= 0 && by[before]!.to < by[starts[at]!]!.from; at--) earliest = Math.min(earliest, on[starts[at]!]!.to)
    if (on[before]!.to <= earliest) continue

    on[before]!.to = earliest
    isChanged = true
  }

  return isChanged
}
