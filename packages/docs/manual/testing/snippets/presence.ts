import type { Copycat } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'

/** Registers this instance for as long as its session lasts. */
export async function announce(copycat: Copycat, name: string): Promise<void> {
  const instances = await copycat.create('/instances', DistributedMap<string, string>)
  await instances.set(name, 'here', { persistence: 'EPHEMERAL' })
}

/** Counts the registered instances. */
export async function countInstances(copycat: Copycat): Promise<number> {
  const instances = await copycat.create('/instances', DistributedMap<string, string>)
  return instances.size()
}
