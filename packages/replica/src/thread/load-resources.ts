import type { ResourceType } from '@copycat/core'
import { ConfigurationError } from '@copycat/utils'
import { importModule } from './module-reference.ts'

/**
 * Replaces each URL by the types of resources that its module exports, alone or in lists. With this, one list serves a replica
 * with and without `thread: 'worker'`.
 * @throws (rejects) {ConfigurationError} if a module cannot be loaded, or exports no type.
 */
export async function loadResources(resources: readonly (ResourceType | URL)[]): Promise<ResourceType[]> {
  const loaded = resources.map(async (each, index) =>
    each instanceof URL ? importTypes(each.href, `resources[${index}]`) : [each],
  )
  return [...new Set((await Promise.all(loaded)).flat())]
}

/**
 * The types that a module exports.
 * @throws (rejects) {ConfigurationError} naming `option`.
 */
export async function importTypes(module: string, option: string): Promise<ResourceType[]> {
  const types = Object.values(await importModule(module, option))
    .flat()
    .filter(isResourceType)
  if (types.length > 0) return types
  throw new ConfigurationError(option, module, 'must be a module that exports a resource type or a list of them')
}

/** Whether the value looks like a class of resources. The resource manager checks the rest. */
export function isResourceType(value: unknown): value is ResourceType {
  return typeof value === 'function' && 'stateMachine' in value && 'type' in value
}
