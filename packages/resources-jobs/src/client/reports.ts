import { CopycatError } from '@copycat/utils'
import { smallResultBytes } from '../formats/family-records.ts'
import { limits } from '../formats/fields.ts'
import { Restart } from '../formats/step-operations.ts'
import { withNameOnly } from '../formats/stored-error.ts'
import { finishOf, FinishWithSmallResult, type Report, type ReportAnswer } from '../formats/worker-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { QueueConnection } from './queue-connection.ts'

/** A large result may have to wait until the queue has removed older ones, which is within this many tries, a second apart. */
const maxQuotaTries = 5

/** What an attempt does about a result or a restart that was refused with an error. */
export interface Refusals {
  /** Returns what to report instead. */
  substitute(error: unknown): Report
  /** Called once if a restart has to wait for room. */
  onWaiting(error: unknown): void
}

/**
 * Sends a report, retrying until it is applied. If it is refused, it is sent again without its result, and then without its
 * error's details. So this rejects only for a reason that has nothing to do with the job, such as a deleted queue.
 */
export async function sendReport(
  queue: QueueConnection,
  report: Report,
  refusals: Refusals,
  tries: number = 1,
): Promise<ReportAnswer> {
  const { id, token, restart } = report
  const hasResult = report.result !== ''

  try {
    const command = restart === undefined ? finishOf(report) : new Restart({ id, token, data: restart })
    return await queue.submitWithRetry(command, hasResult || restart !== undefined)
  } catch (error) {
    if (queue.isPermanent(error)) throw error

    if (!hasResult && restart === undefined) {
      const brief = withNameOnly(report.error)
      if (brief === report.error) throw error
      return sendReport(queue, { ...report, error: brief }, refusals)
    }

    const isOverQuota = CopycatError.is(error, 'COPYCAT_QUOTA')
    const isSmall = report.result.length <= smallResultBytes && hasQueueRule(queue.client.revision, 'smallResultsStay')
    if (isOverQuota && isSmall && hasResult) return queue.submitWithRetry(new FinishWithSmallResult(report))

    const mayFitSoon = report.result.length > limits.resultBytes && tries < maxQuotaTries
    if (!isOverQuota || (hasResult && !mayFitSoon)) return sendReport(queue, refusals.substitute(error), refusals)
    if (!hasResult && tries === 1) refusals.onWaiting(error)

    await new Promise<void>((resolve) => queue.context.after(1_000, resolve))
    return sendReport(queue, report, refusals, tries + 1)
  }
}
