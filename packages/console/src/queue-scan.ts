import type { ResourceListOptions, ResourceStatus } from '@copycat/protocol'
import { DistributedJobQueue } from '@copycat/resources-jobs'

/** A job queue as the page lists it. */
export type QueueView = Pick<ResourceStatus, 'path' | 'counts'>

/** Maximum resources that one {@link QueueScan.step} reads. */
export const scanLimit = 200

/** Queues that a page shows at most. */
const maxQueues = 200

/**
 * Finds the job queues among all resources, one page of resources in each step. So a poll costs a member the same however many
 * resources there are. With 2,000 resources and one step a second, the counts are up to ten seconds old.
 */
export class QueueScan {
  /** The job queues found on each page of resources in the latest scan, in the order of their paths. */
  private readonly pages: QueueView[][] = []
  private position = { page: 0, after: '' }

  /**
   * Reads the next page.
   * @returns the queues, those with most failed and retrying jobs first.
   */
  async step(list: (options: ResourceListOptions) => Promise<readonly ResourceStatus[]>): Promise<QueueView[]> {
    const { page, after } = this.position
    const resources = await list({ after, limit: scanLimit })
    const queues = resources.filter(({ type }) => type === DistributedJobQueue.type)
    this.pages[page] = queues.map(({ path, counts }) => ({ path, counts }))

    const isLast = resources.length < scanLimit
    if (isLast) this.pages.length = page + 1
    this.position = isLast ? { page: 0, after: '' } : { page: page + 1, after: resources.at(-1)!.path }

    // Deduplicate: when resources are created or deleted, a queue can move to another page, and appear twice for one scan.
    const distinct = new Map(this.pages.flat().map((queue) => [queue.path, queue]))
    return [...distinct.values()].sort((one, other) => failedOf(other) - failedOf(one)).slice(0, maxQueues)
  }
}

function failedOf({ counts }: QueueView): number {
  return (counts['failed'] ?? 0) + (counts['retrying'] ?? 0)
}
