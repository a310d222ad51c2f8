import { hasParts, ManagerTag, operationHeaderBytes, operationResource } from '@copycat/core/internal'
import type { ResourceTable } from './table/resource-table.ts'

/** Names an operation and its resource, for display. Never throws. */
export function describeOperation(resources: ResourceTable, bytes: Uint8Array, start: number, end: number): string {
  const tag = start < end ? bytes[start] : undefined
  if (hasParts(tag)) return 'a transaction'
  if (tag !== ManagerTag.command && tag !== ManagerTag.query && tag !== ManagerTag.outcome)
    return 'an operation of the resource manager'

  const resource = end - start < operationHeaderBytes ? undefined : resources.get(operationResource(bytes, start))
  if (resource === undefined) return 'an operation of a resource that was deleted'

  const { executor, path, type } = resource
  const operation =
    tag === ManagerTag.outcome ? 'an outcome' : (executor?.describe(bytes, start + operationHeaderBytes, end) ?? 'an operation')
  return `${operation} of '${path}' (${type.type})`
}
