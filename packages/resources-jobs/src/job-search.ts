import { displayValue } from '@copycat/utils'
import type { JobError, JobInfo } from './job-types.ts'

/** A search scans at most this many characters of a job's data, and of its result. */
const maxSearchedLength = 4_000

type SearchedJob = Pick<JobInfo<unknown, unknown>, 'id' | 'name' | 'key' | 'group' | 'error' | 'failures' | 'data' | 'result'>

/** What the row of a workflow shows. Only the latest of the steps is searched. */
export interface WorkflowLabels {
  readonly parent?: number | undefined
  readonly cleanupOf?: number | undefined
  readonly waitsFor?: { readonly step: string; readonly names: readonly string[] } | undefined
  readonly failedStep?: string | undefined
  readonly steps?: readonly { readonly name: string }[]
}

/** Whether the id (also as `#7`), name, key, group, errors, data, result or labels of a job contain `text`, in any case. */
export function containsText(job: SearchedJob & WorkflowLabels, text: string): boolean {
  const { id, name, key, group, error, failures, data, result, parent, cleanupOf, waitsFor, failedStep, steps } = job
  const wanted = text.toLowerCase()
  const ids = [id, parent, cleanupOf].map((each) => (each === undefined ? undefined : `#${each}`))
  const labels = [waitsFor?.step, ...(waitsFor?.names ?? []), failedStep, steps?.at(-1)?.name]
  const errors = [...errorChainOf(error).map(titleOf), ...failures.map((failure) => failure.error)]
  const texts = [...ids, name, key, group, ...labels, ...errors]
  if (texts.some((each) => each?.toLowerCase().includes(wanted) === true)) return true

  // The text may be part of a string, which is printed with escapes, or be copied from a value as it is printed on several lines.
  const spellings = [wanted, JSON.stringify(wanted).slice(1, -1), wanted.replaceAll('": ', '":')]
  return [data, result].some((value) => {
    const printed = value === undefined || typeof value === 'symbol' ? '' : displayValue(value, maxSearchedLength).toLowerCase()
    return spellings.some((spelling) => printed.includes(spelling))
  })
}

/** Whether the queue may have dropped a job's data. Before revision 4, that looks like data which was `undefined` all along. */
export function mayHaveDroppedData({ state, data, isDataDropped, steps, decodeFailure }: JobInfo<unknown, unknown>): boolean {
  const isFinished = state === 'completed' || state === 'cancelled'
  return isDataDropped ?? (data === undefined && decodeFailure === undefined && isFinished && steps.length === 0)
}

/** An error, followed by its causes. */
export function errorChainOf(error: JobError | undefined): JobError[] {
  return error === undefined ? [] : [error, ...errorChainOf(error.cause)]
}

/** An error's name, code and message, as in `Error [EPIPE]: write failed`. */
export function titleOf({ name, message, code }: JobError): string {
  return `${name}${code === undefined ? '' : ` [${code}]`}${message === '' ? '' : `: ${message}`}`
}

/** An error's stack frames, without the first lines of the stack, which repeat the name and the message. */
export function framesOf({ stack = '' }: JobError): string {
  return stack.slice(Math.max(0, stack.search(/^ +at /m)))
}
