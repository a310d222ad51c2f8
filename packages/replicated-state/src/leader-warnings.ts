import { LogLimit } from '@copycat/utils/flow'
import type { ReportingOptions } from './slow-commands.ts'

/** The rate limit of warnings: a burst of 20, then one per second. Clients can cause them, and must not fill the disk. */
const rate = { burst: 20, interval: 1_000 }

/** Logs the warnings of state machines. All members produce the same warnings, so only the leader logs them. */
export class LeaderWarnings {
  isLeader = false
  private readonly options: ReportingOptions
  private readonly limit = new LogLimit(rate)

  constructor(options: ReportingOptions) {
    this.options = options
  }

  write(message: string): void {
    if (!this.isLeader) return

    const { context, logger } = this.options
    const line = this.limit.line(message, context.monotonic())
    if (line !== undefined) logger.warn(line)
  }
}
