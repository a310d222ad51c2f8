import type { Copycat, Resource, ResourceType } from '@copycat/core'
import { CommandFailure } from './failure.ts'

/**
 * The resource at a path, which must exist.
 * @throws {CommandFailure} if there is none.
 */
export async function openResource<R extends Resource>(copycat: Copycat, path: string, type: ResourceType<R>): Promise<R> {
  const resource = await copycat.get(path, type)
  if (resource === undefined) throwMissing(path)
  return resource
}

/** @throws {CommandFailure} always. */
export function throwMissing(path: string): never {
  throw new CommandFailure(`${path} does not exist. Run \`copycat resources\` to see what does.`)
}
