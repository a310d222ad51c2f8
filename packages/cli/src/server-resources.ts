import { allResources, type ResourceType } from '@copycat/all'

/**
 * The resource types that `copycat server` runs: the built-in ones, and the BullMQ backend if it is installed. The commands that
 * read its data directories and backups need the same list.
 */
export async function serverResources(): Promise<readonly ResourceType[]> {
  try {
    const { BullMQQueues } = await import('@copycat/bullmq/resource')
    return [...allResources, BullMQQueues]
  } catch (error) {
    // A broken installation must not pass for a missing one.
    const { code = '', message } = error as NodeJS.ErrnoException
    if (code.endsWith('MODULE_NOT_FOUND') && message.includes("'@copycat/bullmq")) return allResources
    throw error
  }
}
