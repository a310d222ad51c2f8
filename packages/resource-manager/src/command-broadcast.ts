import { ManagerTag, operationHeaderBytes, operationResource } from '@copycat/core/internal'
import { operationNameAt } from '@copycat/executor'
import type { Broadcast } from '@copycat/state-machine/runtime'
import type { ResourceTable } from './table/resource-table.ts'
import { partsOf } from './transaction-parts.ts'

/** The messages that a command publishes to topics, if any. `admit` must have accepted the command. */
export function broadcastOf(resources: ResourceTable, bytes: Uint8Array, start: number, end: number): Broadcast | undefined {
  if (bytes[start] === ManagerTag.command) return broadcastOfOperation(resources, bytes, start, end)
  if (bytes[start] !== ManagerTag.transaction) return undefined

  const parts = partsOf(bytes, start, end).flatMap((part) => broadcastOfOperation(resources, bytes, part.start, part.end) ?? [])
  if (parts.length === 0) return undefined

  // Assume that each listener gets all messages, which errs on the safe side.
  return {
    sessions: [...new Set(parts.flatMap(({ sessions }) => sessions))],
    count: parts.length,
    bytes: parts.reduce((sum, part) => sum + part.bytes, 0),
  }
}

function broadcastOfOperation(resources: ResourceTable, bytes: Uint8Array, start: number, end: number): Broadcast | undefined {
  const resource = end - start < operationHeaderBytes ? undefined : resources.get(operationResource(bytes, start))
  const operation = resource?.type['~broadcast']
  if (operation === undefined || operationNameAt(bytes, start + operationHeaderBytes, end) !== operation) return undefined

  const sessions = resources.load(resource!).hooks.owningSessions
  return sessions === undefined || sessions === 'unknown' ? undefined : { sessions, count: 1, bytes: end - start }
}
