import { choiceField, countField, type FieldCodec, flagField, listField, recordField } from '@copycat/kit'
import { hasQueueRule } from '../revisions.ts'
import type { StepKind } from '../workflow-types.ts'
import { limits, unlimited } from './fields.ts'
import { sizeOfStep, type Step, stepField } from './job-records.ts'
import { openResult, type Optional } from './open-records.ts'

/** How many steps a job can have, and how many bytes of their names and values. */
export interface StepLimits {
  readonly count: number
  readonly bytes: number
}

/** Before revision 4, and what the codecs of that time can carry. */
export const firstStepLimits: StepLimits = { count: limits.steps, bytes: limits.stepBytes }

// Decides replicated state.
export const stepLimits: StepLimits = { count: 10_000, bytes: 33_554_432 }

export function stepLimitsAt(revision: number): StepLimits {
  return hasQueueRule(revision, 'longWorkflows') ? stepLimits : firstStepLimits
}

// The order is stored data.
const stepKinds = ['step', 'sleep', 'message', 'addChildren', 'children', 'addCleanup', 'withdrawCleanup'] as const

export const stepKindField: FieldCodec<StepKind> = choiceField<StepKind>(stepKinds)

/** What a history says of a step. Times are the cluster's time of day. */
export interface StepNote {
  readonly kind: StepKind
  /** When its first try began. */
  readonly startedAt: number
  /** When it was stored, or when its wait ended. */
  readonly endedAt: number
  /** 0 for the wait in which its job was cancelled. */
  readonly attempts: number
  /** Whether another step may have been unfinished when it was stored. It then doesn't show that the job has passed that one. */
  readonly isParallel: boolean
}

export const stepNoteField: FieldCodec<StepNote> = recordField<StepNote>({
  kind: stepKindField,
  startedAt: countField,
  endedAt: countField,
  attempts: countField,
  isParallel: flagField,
})

/** A step has no note if a release before 0.14.0 has stored it. */
export type NotedStep = Step & Optional<{ note: StepNote }>

export const notedStepsField: FieldCodec<readonly NotedStep[]> = listField(
  openResult(stepField, { note: stepNoteField }),
  unlimited,
)

/** What a step adds to the work of a page. Encoding even a tiny one takes as much CPU time as 64 bytes. */
export function pageBytesOf(step: Step): number {
  return sizeOfStep(step) + 64
}

/** Stands for the data of a finished job that the queue has dropped. No value has this encoding. */
// Decides replicated state.
export const droppedDataMark = '\x81'
