import { countField, defineScheduledCommand, recordField, type ScheduledCommandType } from '@copycat/kit'
import { type OpenInput, openInput } from './open-records.ts'

export interface Trim {
  readonly maxBytes: number
}

export const trimInput: OpenInput<Trim> = openInput(recordField<Trim>({ maxBytes: countField }))

/** Gives up the oldest histories until the rest fits. The leader logs it when it needs the memory, and a timer continues it. */
export const TrimHistories: ScheduledCommandType<Trim> = defineScheduledCommand('trimHistories', trimInput, {
  allowedOverQuota: true,
  // The leader's entry is applied like a client's. Whoever may write to the queue could also remove the jobs.
  clientsMaySend: true,
  since: 4,
})
