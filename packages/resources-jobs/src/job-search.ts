import { formatValue } from '@copycat/utils'
import type { JobError, JobInfo } from './job-types.ts'

/** A search scans at most this many characters of a job's data, and of its result. */
const maxSearchedLength = 4_000

type SearchedJob = Pick<JobInfo<unknown, unknown>, 'id' | 'name' | 'key' | 'group' | 'error' | 'data' | 'result'>

/** Whether the id (also as `#7`), name, key, group, error, data or result of a job contains `text`, in any case. */
export function containsText({ id, name, key, group, error, data, result }: SearchedJob, text: string): boolean {
  const values = [data, result].map((value) => (value === undefined ? undefined : formatValue(value, maxSearchedLength)))
  const wanted = text.toLowerCase()
  return [`#${id}`, name, key, group, ...errorChainOf(error).map(titleOf), ...values].some(
    (each) => each?.toLowerCase().includes(wanted) === true,
  )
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
