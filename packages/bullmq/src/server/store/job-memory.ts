import type { StoredJob } from '../../formats/records.ts'

const wideCharacter = /[\u0100-\uffff]/

/** Whether a string takes two bytes per character. V8 answers at once for one that does not, but must search the others. */
export function isWide(text: string): boolean {
  return text !== '' && wideCharacter.test(text)
}

/** The `wideTexts` of a job that has changed from `before`. Only the texts that have changed are searched. */
export function wideTextsOf(job: StoredJob, before: StoredJob): number {
  const known = before.wideTexts
  return (
    bitOf(1, job.data, before.data, known)
    | bitOf(2, job.opts, before.opts, known)
    | bitOf(4, job.progress, before.progress, known)
    | bitOf(8, job.returnValue, before.returnValue, known)
    | bitOf(16, job.failedReason, before.failedReason, known)
    | bitOf(32, job.stacktrace, before.stacktrace, known)
  )
}

function bitOf(bit: number, text: string, before: string, known: number): number {
  if (text === before) return known & bit
  return isWide(text) ? bit : 0
}

/** The total length, in characters, of a job's variable-length strings. */
export function lengthOfJob(job: StoredJob): number {
  const ids = job.queue.length + job.id.length + job.schedulerId.length + job.deduplicationId.length
  const input = job.name.length + job.data.length + job.opts.length + job.parentQueue.length + job.parentId.length
  const errors = job.failedReason.length + job.stacktrace.length + job.deferredFailure.length
  return ids + input + errors + job.returnValue.length + job.progress.length + job.processedBy.length
}

/** Estimated bytes of memory for a job. The fixed 700 include a lock token, so starting a job does not grow the estimate. */
export function memoryOfJob(job: StoredJob): number {
  let bytes = 700 + lengthOfJob(job)
  if (job.wideTexts === 0) return bytes

  const texts = [job.data, job.opts, job.progress, job.returnValue, job.failedReason, job.stacktrace]
  for (const [index, text] of texts.entries()) if ((job.wideTexts & (1 << index)) !== 0) bytes += text.length
  return bytes
}
