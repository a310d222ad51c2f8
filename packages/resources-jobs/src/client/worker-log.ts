import type { ResourceContext } from '@copycat/core'
import type { Logger } from '@copycat/utils'
import { LogLimit } from '@copycat/utils/flow'

type LogFields = Parameters<Logger['warn']>[2]

/** Many failing jobs must not fill the disk with logs. */
const rate = { burst: 20, interval: 1_000 }

/** The warnings of one worker, at a bounded rate. */
export class WorkerLog {
  private readonly context: ResourceContext
  private readonly limit = new LogLimit(rate)

  constructor(context: ResourceContext) {
    this.context = context
  }

  warn(message: string, details?: unknown, fields?: LogFields): void {
    const { client, logger } = this.context
    const line = this.limit.line(message, client.monotonic())
    if (line !== undefined) logger.warn(line, details, fields)
  }
}
