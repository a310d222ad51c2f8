import { LockLostError } from '@copycat/core'
import type { AttemptId } from '../formats/worker-operations.ts'
import type { WaitStatus } from '../formats/workflow-operations.ts'
import type { StepKind } from '../workflow-types.ts'
import type { AttemptCount } from './attempt-count.ts'
import type { AttemptTrace } from './attempt-trace.ts'
import { StillWaiting } from './unsettled.ts'

/** What the steps use of their attempt. */
export interface StepOwner extends AttemptId {
  readonly description: string
  readonly interruption: Error | undefined
  readonly isReleased: boolean
  readonly isPaused: boolean
  readonly isOver: boolean
  readonly count: AttemptCount
  /** Undefined unless somebody subscribed to `jobsChannel` when the handler began. */
  readonly trace?: AttemptTrace | undefined
  /** Called when the cluster answers that the attempt is no longer active. */
  onLost(): void
  /** Throws if the attempt is interrupted, paused or over, so that no step may start. */
  checkRunning(): void
}

/** What the waits use of their attempt. */
export interface WaitOwner extends StepOwner {
  /** Runs one of Copycat's own steps. For a message or for new children, a command that `fn` sends stores it. */
  runStep<V>(name: string, fn: () => Promise<V>, kind: StepKind): Promise<V>
  /** Runs a step that may pause the job, and so must not overlap another. */
  runAlone<V>(name: string, fn: () => Promise<V>, kind: StepKind): Promise<V>
  /** Lengthens a delay by as much as this process's clock is ahead. */
  byBothClocks(delay: number): number
}

/** Throws unless the cluster has answered that a wait is over. */
export function checkDone(owner: StepOwner, status: WaitStatus): void {
  if (status === 'pending') throw new StillWaiting()
  if (status === 'lost') throw lossOf(owner)
}

/** Tells an attempt that the cluster has ended it, and returns the error for its handler. */
export function lossOf(owner: StepOwner): Error {
  owner.onLost()
  return owner.interruption ?? new LockLostError(`this attempt of ${owner.description} is over`)
}
