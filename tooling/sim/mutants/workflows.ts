import type { Mutant } from './mutant.ts'

const cleanups = 'resources-jobs/src/server/life-cycle/cleanups.ts'

/** Bugs of steps, messages and clean-ups. */
export const workflows: readonly Mutant[] = [
  {
    name: 'message-not-handed-on',
    bug: 'A job that completes drops the unread message of an add-and-send.',
    caughtBy: ['job-messages'],
    profile: ['jobs'],
    edits: [
      {
        file: 'resources-jobs/src/server/life-cycle/unread-messages.ts',
        replace: "(job.state === 'completed' || isReplaced)",
        by: 'isReplaced',
      },
    ],
  },
  {
    name: 'step-failures-forgotten',
    bug: 'The failures of a step count only within one attempt, so it is retried for ever.',
    caughtBy: ['job-steps'],
    profile: ['jobs'],
    edits: [{ file: 'resources-jobs/src/server/jobs/attempt-tallies.ts', replace: '(before?.failures ?? 0) + 1', by: '1' }],
  },
  {
    name: 'cleanup-added-twice',
    bug: 'A job keeps the clean-ups that were added for it, and adds them again at its next end.',
    caughtBy: ['job-cleanups'],
    profile: ['jobs'],
    edits: [{ file: cleanups, replace: 'for (const { number } of stored) cleanups.unstore(job.id, number)', by: '' }],
  },
  {
    name: 'cancel-skips-cleanup',
    bug: 'Only a failed job gets its clean-ups, and a cancelled one does not.',
    caughtBy: ['job-cleanups'],
    profile: ['jobs'],
    edits: [{ file: cleanups, replace: "job.state !== 'completed' && stored", by: "job.state === 'failed' && stored" }],
  },
]
