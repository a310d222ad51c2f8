import type { StepReplay } from './step-replay.ts'
import { isUnrecoverable } from './thrown-value.ts'

/** Why a handler should stop, and what is reported if it does. */
export interface Interruption {
  readonly outcome: 'stopped' | 'stalled'
  readonly error: Error
}

/** What has happened to an attempt, besides the end of its handler. */
export interface AttemptFacts {
  /** Whether the cluster has ended the attempt without a report. */
  readonly isReleased: boolean
  readonly interruption: Interruption | undefined
  readonly hasReadSignal: boolean
  /** Whether the interruption kept a step from running or finishing. */
  readonly hasSkippedStep: boolean
  /** Set once a snooze has thrown, or a sleep or wait has suspended the job, with the shortest delay that was asked for. */
  readonly pause: { readonly error: Error; readonly delay: number } | undefined
  /** Undefined if the handler has called no step. */
  readonly replay: Readonly<StepReplay> | undefined
}

export type Verdict =
  | { readonly outcome: 'completed'; readonly result: unknown }
  | { readonly outcome: 'snoozed'; readonly delay: number }
  | { readonly outcome: 'failed' | 'unrecoverable'; readonly error: unknown }
  | Interruption

/**
 * Decides how an attempt ends. Ask when its handler has settled, and again when its steps have.
 * @param earlier the first answer. It is returned unless a step was refused, interrupted or not stored, which decides the outcome
 * whatever the handler has made of its error.
 */
export function verdictOf(facts: AttemptFacts, handler: PromiseSettledResult<unknown>, earlier?: Verdict): Verdict {
  const { isReleased, interruption, pause, replay } = facts
  if (earlier === undefined)
    return handler.status === 'fulfilled' ? afterReturn(facts, handler.value) : afterThrow(facts, handler.reason)
  if (replay === undefined || isReleased) return earlier

  const obstacle = obstacleOf(facts)
  let { failure } = replay
  if (earlier.outcome === 'failed' && handler.status === 'rejected') failure ??= replay.deadEndAfter(handler.reason)
  if (earlier.outcome === 'completed' && obstacle === undefined) failure ??= replay.divergence()
  if (failure !== undefined) return { outcome: 'unrecoverable', error: failure }

  if (obstacle === undefined || (earlier.outcome !== 'completed' && earlier.outcome !== 'snoozed')) return earlier
  if (obstacle === interruption) return interruption
  return obstacle === pause ? { outcome: 'snoozed', delay: pause.delay } : afterThrow(facts, obstacle.error)
}

/** What keeps a job from being completed, by its report or by a transaction, even if its handler has caught the error. */
export function obstacleOf(facts: AttemptFacts): { readonly error: unknown } | undefined {
  return facts.hasSkippedStep ? facts.interruption : (facts.pause ?? facts.replay?.misuse)
}

function afterReturn({ isReleased, interruption, hasReadSignal, pause }: AttemptFacts, result: unknown): Verdict {
  if (isReleased) return { outcome: 'completed', result }
  if (pause !== undefined) return { outcome: 'snoozed', delay: pause.delay }
  // The handler may have returned early because of its signal, so do not count it as completed.
  if (interruption !== undefined && hasReadSignal) return interruption
  return { outcome: 'completed', result }
}

function afterThrow({ interruption, hasSkippedStep, pause, replay }: AttemptFacts, thrown: unknown): Verdict {
  if (pause !== undefined && replay?.isOpenError(thrown) !== true) return { outcome: 'snoozed', delay: pause.delay }
  const error = replay === undefined ? thrown : replay.originalOf(thrown)

  // A handler that wraps every error of a step must not turn a deploy into a permanent failure.
  const isFinal = (isUnrecoverable(error) || replay?.isExhausted(thrown) === true) && !hasSkippedStep
  if (isFinal) return { outcome: 'unrecoverable', error }
  return interruption ?? { outcome: 'failed', error }
}
