import type { JobOptions } from '@copycat/resources-jobs'

/** What the job with a number does. */
export type JobKind = 'plain' | 'fails once' | 'always fails' | 'gives up' | 'delayed' | 'hangs once' | 'ends in a transaction'

/** Jobs of one group that may run at a time. */
export const groupLimit = 3

/** Milliseconds before a delayed job may start. */
export const jobDelay = 500

/** Most kinds come up once in ten jobs, the costly ones less often. */
export function kindOf(number: number): JobKind {
  if (number % 1_000 === 2) return 'always fails'
  if (number % 1_000 === 3) return 'gives up'
  if (number % 200 === 5) return 'hangs once'

  return ({ 1: 'fails once', 4: 'delayed', 7: 'ends in a transaction' } as const)[number % 10] ?? 'plain'
}

/** Every third job is in a group, so that each kind occurs with and without one. */
export function optionsOf(number: number): JobOptions {
  const kind = kindOf(number)
  return {
    key: String(number),
    keyTtl: 3_600_000,
    group: number % 3 === 0 ? `group ${number % 17}` : undefined,
    attempts: kind === 'always fails' ? 3 : Infinity,
    backoff: { delay: 20, maxDelay: 200 },
    delay: kind === 'delayed' ? jobDelay : undefined,
    attemptTimeout: kind === 'hangs once' ? 300 : undefined,
  }
}
