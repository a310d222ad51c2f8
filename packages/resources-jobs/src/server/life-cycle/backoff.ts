import { hashNumber, mixHash } from '@copycat/state-machine'
import type { JobSpec } from '../../formats/job-records.ts'

export type Backoff = Pick<JobSpec, 'backoffDelay' | 'backoffFactor' | 'backoffMaxDelay'>

/** Milliseconds to wait before a retry: 50 to 100 % of the backoff. */
export function backoffAfter({ backoffDelay, backoffFactor, backoffMaxDelay }: Backoff, id: number, attempt: number): number {
  if (backoffDelay === 0) return 0

  // These numbers decide replicated state.
  const whole = Math.min(backoffMaxDelay, backoffDelay * power(backoffFactor / 1000, attempt - 1))
  return Math.ceil(whole * (1 - jitterOf(id, 1, attempt) / 2))
}

/** Milliseconds to wait after an interruption: none after the first, then 0 to 100 % of 30 s, 60 s, … up to an hour. */
export function delayAfterInterruption(id: number, count: number): number {
  // These numbers decide replicated state.
  return count < 2 ? 0 : Math.ceil(jitterOf(id, 2, count) * Math.min(3_600_000, 30_000 * power(2, count - 2)))
}

/** A number from 0 to 1. It is a hash, so that all members compute the same. */
function jitterOf(id: number, salt: number, count: number): number {
  return (mixHash(mixHash(hashNumber(id), salt), hashNumber(count)) >>> 0) / 0x1_0000_0000
}

/** Exponentiation by squaring. Multiplication is deterministic, whereas the results of `**` differ between Node.js versions. */
function power(base: number, exponent: number): number {
  let result = 1
  let square = base
  for (let left = exponent; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) result *= square
    square *= square
  }
  return result
}
