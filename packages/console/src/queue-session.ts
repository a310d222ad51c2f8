import type { AdminClientOptions } from '@copycat/client'
import { CopycatClient } from '@copycat/core'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { ConfigurationError, silentLogger, withoutAsyncContext } from '@copycat/utils'

/** Timeout in milliseconds for connecting to the cluster, and for each call. */
const timeout = 5_000

type ConnectionOptions = Pick<AdminClientOptions, 'transport' | 'context'>
type FindMembers = () => Promise<AdminClientOptions['members']>

/** The client with which the console opens job queues. Its session begins on first use, and ends with {@link disconnect}. */
export class QueueSession {
  private readonly options: ConnectionOptions
  private readonly findMembers: FindMembers
  private client: Promise<CopycatClient> | undefined

  constructor(options: ConnectionOptions, findMembers: FindMembers) {
    this.options = options
    this.findMembers = findMembers
  }

  /** @throws (rejects) {ConfigurationError} if there is no such queue, and as the calls of a client do. */
  async queue(path: string): Promise<DistributedJobQueue> {
    this.client ??= withoutAsyncContext(() => this.open())
    const client = await this.client

    const queue = await client.get(path, DistributedJobQueue)
    if (queue !== undefined) return queue

    const message = 'There is no job queue at this path. It may have been deleted.'
    throw new ConfigurationError('path', path, 'must be the path of a job queue', message)
  }

  disconnect(): void {
    void this.client?.then((client) => client.close()).catch(() => undefined)
    this.client = undefined
  }

  /** Opens a client. If that fails, or the client fails later, the next request opens a new one. */
  private open(): Promise<CopycatClient> {
    const options = { ...this.options, openTimeout: timeout, callTimeout: timeout, name: 'copycat console', logger: silentLogger }
    const opening = this.findMembers().then((members) => CopycatClient.open({ ...options, members }))

    const forget = (): void => {
      if (this.client === opening) this.client = undefined
    }
    void opening.then((client) => client.onFailure(forget), forget)
    return opening
  }
}
