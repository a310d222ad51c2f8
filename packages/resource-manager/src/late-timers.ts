import { ManagerTag, operationHeaderBytes, operationResource } from '@copycat/core/internal'
import { partsOf } from './transaction-parts.ts'
import type { Position } from '@copycat/state-machine'
import type { ResourceTable } from './table/resource-table.ts'

/**
 * Units of work for overdue timers: `minWork` before a command (about 30 timers), and at most `maxWork` after it (as many
 * timers as the largest `setAll` sets).
 */
// Decides replicated state.
const minWork = 64
// Decides replicated state.
const maxWork = 25_000

/**
 * Units of work for overdue timers, per timer that a command has set. Firing a timer takes two, or a little more with an event.
 */
// Decides replicated state.
const workPerTimer = 3

const transactionTags: readonly unknown[] = [ManagerTag.transaction, ManagerTag.preparedTransaction, ManagerTag.outcomeWithWrites]

/**
 * Fires some late timers of the resources that a command or transaction addresses. So a resource with few timers is not affected
 * by a backlog in others.
 * @param timersSet given for a second call after the command: how many timers it has set. A small command that sets many timers
 * then fires as many late ones, so that a writer cannot set timers faster than they fire.
 */
export function fireLateTimers(
  resources: ResourceTable,
  { bytes, start, end }: { readonly bytes: Uint8Array; readonly start: number; readonly end: number },
  position: Position,
  timersSet?: number,
): void {
  const tag = start < end ? bytes[start] : undefined
  const isSingle = tag === ManagerTag.command || tag === ManagerTag.outcome
  if (!isSingle && !transactionTags.includes(tag)) return

  const parts = isSingle ? [{ start, end }] : partsOf(bytes, start, end)
  for (const part of parts) {
    const length = part.end - part.start
    const resource = length < operationHeaderBytes ? undefined : resources.get(operationResource(bytes, part.start))
    const work = timersSet === undefined ? minWork : (workPerTimer * timersSet) / parts.length - minWork
    resource?.executor?.fireLate(position, Math.min(work, maxWork / parts.length))
  }
}
