import type { DescribedOperation, Failure } from '../failure.ts'
import type { ClientId } from '../history.ts'

/**
 * The part of a history around its impossible operation, laid out in columns of one character. Columns show the order of the
 * events, not the time between them.
 */
export interface Timeline {
  readonly lanes: readonly Lane[]
  readonly columns: number
  /** How many operations of the key are left out. */
  readonly omitted: number
}

/** A line of one client. A client has several lines when its operations overlap. */
export interface Lane {
  readonly client: ClientId
  readonly bars: readonly Bar[]
}

/** An operation, drawn from its call to its return. */
export interface Bar {
  readonly operation: DescribedOperation
  /** Its number in the longest possible order, if it is in there, and its text. */
  readonly label: string
  readonly start: number
  /** Column of the last character, or of the right edge when the operation never returned. */
  readonly end: number
  readonly isBlocked: boolean
  readonly isOpen: boolean
}

const maxShown = 24
const maxPrefixShown = 8
const maxLaterShown = 2

/** Lays out the operations around the impossible one. */
export function timeline(failure: Failure): Timeline {
  const shown = operationsAround(failure)
  const { bars, columns } = layOut(shown, failure.blocked)

  const lanes: { readonly client: ClientId; readonly bars: Bar[] }[] = []
  for (const bar of bars) {
    const { client } = bar.operation
    let lane = lanes.find((each) => each.client === client && each.bars.at(-1)!.end < bar.start)
    if (lane === undefined) lanes.push((lane = { client, bars: [] }))
    lane.bars.push(bar)
  }

  lanes.sort((a, b) => compareClients(a.client, b.client))
  return { lanes, columns, omitted: failure.operations.length - shown.length }
}

/** The operations to show, sorted by call. When there is not enough space for all, the most important ones are kept. */
function operationsAround(failure: Failure): DescribedOperation[] {
  const { blocked, concurrent, prefix, operations } = failure
  const later = operations.filter(({ call }) => call > blocked.return!).slice(0, maxLaterShown)
  const definite = concurrent.filter(({ outcome }) => outcome === 'ok')
  const uncertain = concurrent.filter(({ outcome }) => outcome !== 'ok')
  const byUse = new Set([blocked, ...prefix.slice(-maxPrefixShown), ...definite, ...uncertain.reverse(), ...later])
  return [...byUse].slice(0, maxShown).sort((a, b) => a.call - b.call)
}

function layOut(shown: readonly DescribedOperation[], blocked: DescribedOperation): { bars: Bar[]; columns: number } {
  const events = shown
    .flatMap((operation) => [
      { operation, time: operation.call, isReturn: false },
      ...(operation.return === undefined ? [] : [{ operation, time: operation.return, isReturn: true }]),
    ])
    .sort((a, b) => (a.time === b.time ? Number(a.isReturn) - Number(b.isReturn) : a.time - b.time))

  const starts = new Map<DescribedOperation, number>()
  const ends = new Map<DescribedOperation, number>()
  let column = 0

  for (const { operation, isReturn } of events) {
    if (isReturn) {
      const end = Math.max(column, starts.get(operation)! + labelOf(operation).length + 1)
      ends.set(operation, end)
      column = end + 1
    } else {
      starts.set(operation, column)
      column++
    }
  }

  const open = shown.filter((operation) => !ends.has(operation))
  const edge = Math.max(column, ...open.map((operation) => starts.get(operation)! + labelOf(operation).length + 1))
  const bars = shown.map((operation): Bar => ({
    operation,
    label: labelOf(operation),
    start: starts.get(operation)!,
    end: ends.get(operation) ?? edge,
    isBlocked: operation === blocked,
    isOpen: !ends.has(operation),
  }))

  return { bars, columns: edge + 1 }
}

function labelOf({ order, text }: DescribedOperation): string {
  return order === undefined ? text : `${order}: ${text}`
}

/** Sorts numbers by size, then names by code unit. */
function compareClients(a: ClientId, b: ClientId): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b
  if (typeof a !== typeof b) return typeof a === 'number' ? -1 : 1
  if (a < b) return -1
  return a > b ? 1 : 0
}
