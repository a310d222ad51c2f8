import { type JobRecord, wakeUpStep } from '../formats/job-records.ts'
import type { NotedStep } from '../formats/step-records.ts'
import { parseError } from '../formats/stored-error.ts'
import type { Story } from '../formats/workflow-records.ts'
import type { JobInfo } from '../job-types.ts'
import type { JobMessage, StepInfo } from '../workflow-types.ts'

/** Returns undefined for a value that this process can't decode. */
type Decode = <V>(encoded: string) => V | undefined

/** The public form of a job's steps. */
export function stepInfosOf(job: JobRecord, steps: readonly NotedStep[], decode: Decode): StepInfo[] {
  return steps.flatMap(({ name, value: encoded, next, note }, number): StepInfo[] => {
    if (name === wakeUpStep.name) return []

    const value = decode(encoded)
    const shown = note && { kind: note.kind, startedAt: note.startedAt, endedAt: note.endedAt, attempts: note.attempts }
    if (next !== '') return [{ name, value: undefined, error: parseError(String(value)), ...shown, outcome: 'failed' }]
    if (note?.attempts === 0) return [{ name, value, ...shown, outcome: 'unfinished' }]
    if (note?.kind === 'sleep')
      return [{ name, value, ...shown, ...endOfSleep(job, Number(value), note.startedAt, steps[number + 1]) }]

    const hasTimedOut = note?.kind === 'children' ? 'timeoutNumber' in Object(value) : note?.kind === 'message' && encoded === ''
    return [{ name, value, ...shown, outcome: hasTimedOut ? 'timedOut' : 'completed' }]
  })
}

/** A sleep is stored when it begins, with its wake-up time. */
function endOfSleep(
  { state, since }: JobRecord,
  wakeUp: number,
  startedAt: number,
  next: NotedStep | undefined,
): Pick<StepInfo, 'outcome' | 'endedAt'> {
  const isOver = next !== undefined || state === 'completed' || wakeUp <= since
  if (!isOver) return { outcome: 'unfinished', endedAt: undefined }

  const promotedAt = next?.name === wakeUpStep.name ? next.note?.endedAt : undefined
  return { outcome: 'completed', endedAt: Math.max(startedAt, Math.min(wakeUp, promotedAt ?? Infinity)) }
}

export function storyInfoOf(story: Story, decode: Decode): Partial<JobInfo<never, never>> {
  const { restarts, failedStep, isHistoryLost, messages, messageTimes = [], cleanups, cleanupOf } = story
  return {
    ...(restarts > 0 && { restarts }),
    ...(failedStep !== '' && { failedStep }),
    ...(isHistoryLost && { isHistoryDropped: true }),
    ...(messages.length > 0 && {
      messages: messages.map(({ name, body }, at) => {
        const sentAt = messageTimes[at] ?? 0
        return { name, value: decode<JobMessage>(body)?.value, ...(sentAt > 0 && { sentAt }) }
      }),
    }),
    ...(cleanups.length > 0 && { cleanups: cleanups.map(({ step, id }) => ({ step, id: id === 0 ? undefined : id })) }),
    ...(cleanupOf !== 0 && { cleanupOf }),
  }
}
