import {
  booleanResult,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  type FieldCodec,
  flagField,
  listField,
  opaqueField,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import type { StepKind } from '../workflow-types.ts'
import { limits, nameField, shortOpaque } from './fields.ts'
import { type Assignment, assignmentField, type JobSpec, specField, type Step } from './job-records.ts'
import { type OpenInput, openInput, openResult, type Optional } from './open-records.ts'
import { type NotedStep, notedStepsField, stepKindField, stepLimits } from './step-records.ts'
import { answerField, attemptFields, type AttemptId, type ReplayHints, type ReportAnswer } from './worker-operations.ts'

/** Whether this is the final error of a step with attempts of its own, after which the handler has begun no other step yet. */
export function isUnfollowed({ name, next }: Step): boolean {
  return next === name && name !== ''
}

/** A step that has run in this attempt, for so many milliseconds until now. */
export interface TriedStep {
  readonly name: string
  readonly duration: number
}

export interface EndedStep extends Step, TriedStep {
  readonly kind: StepKind
}

interface FirstOutcomes extends AttemptId {
  readonly steps: readonly EndedStep[]
  /** The steps that have failed in this attempt, and are not stored. */
  readonly failed: readonly TriedStep[]
  /** The highest `job.attempt` that the handler has read, or 0. It may have chosen by it to go on after an error. */
  readonly seenCount: number
  /** Whether it has also read that this is the last attempt, and so may give up at its next error. */
  readonly believesLast: boolean
}

/** What else a {@link RecordSteps} can say. */
export interface StepEffects {
  /** The step whose error ends this attempt. */
  readonly culprit: string
  /** A clean-up to store with the only step, under its name. */
  readonly cleanup: JobSpec
  /** The name of a clean-up that the only step withdraws. */
  readonly withdrawn: string
  /** Milliseconds for which a failed step asks to wait, although something else ends this attempt. */
  readonly backoff: number
  /** Whether the attempt has begun another step, and has yet to store it. */
  readonly isParallel: boolean
}

/** What has become of some steps of an attempt. */
export type StepOutcomes = FirstOutcomes & Optional<StepEffects>

export interface AttemptCounts {
  /** The job's count of attempts, which may have restarted. */
  readonly attempt: number
  /** The job's own option. */
  readonly maxAttempts: number
  readonly spared: number
  /** For each of the `failed` steps, in how many attempts it has failed. */
  readonly failures: readonly number[]
}

// Every step passes through these codecs on each member. They are written out, because `recordField` is several times slower.

const stepValueField = shortOpaque(limits.stepBytes)

const endedStepField: FieldCodec<EndedStep> = {
  write(out, { name, duration, value, next, kind }) {
    out.writeString(name).writeVarint(duration)
    stepValueField.write(out, value)
    out.writeString(next)
    stepKindField.write(out, kind)
  },
  read: (input) => ({
    name: nameField.read(input),
    duration: input.varint(),
    value: stepValueField.read(input),
    next: nameField.read(input),
    kind: stepKindField.read(input),
  }),
}

const endedStepsField = listField(endedStepField, stepLimits.count)
const triedStepsField = listField(recordField<TriedStep>({ name: nameField, duration: countField }), stepLimits.count)

const firstOutcomesField: FieldCodec<FirstOutcomes> = {
  write(out, { id, token, steps, failed, seenCount, believesLast }) {
    out.writeVarint(id).writeVarint(token)
    endedStepsField.write(out, steps)
    triedStepsField.write(out, failed)
    out.writeVarint(seenCount)
    flagField.write(out, believesLast)
  },
  read: (input) => ({
    id: input.varint(),
    token: input.varint(),
    steps: endedStepsField.read(input),
    failed: triedStepsField.read(input),
    seenCount: input.varint(),
    believesLast: flagField.read(input),
  }),
}

const failuresField = listField(countField, stepLimits.count)

const countsField: FieldCodec<AttemptCounts> = {
  write(out, { attempt, maxAttempts, spared, failures }) {
    out.writeVarint(attempt).writeVarint(maxAttempts).writeVarint(spared)
    failuresField.write(out, failures)
  },
  read: (input) => ({
    attempt: input.varint(),
    maxAttempts: input.varint(),
    spared: input.varint(),
    failures: failuresField.read(input),
  }),
}

export const stepOutcomesInput: OpenInput<StepOutcomes> = openInput<FirstOutcomes, StepEffects>(firstOutcomesField, {
  culprit: { field: nameField, rule: 'histories' },
  cleanup: { field: specField, rule: 'cleanups' },
  withdrawn: { field: nameField, rule: 'cleanups' },
  backoff: { field: rangeField(0, limits.duration), rule: 'stepAttempts' },
  isParallel: { field: flagField, rule: 'histories' },
})

/** Like `SaveSteps`, and also counts failures. A repetition changes nothing. Returns undefined if the attempt has ended. */
export const RecordSteps: CommandType<StepOutcomes, AttemptCounts | undefined> = defineCommand(
  'recordSteps',
  stepOutcomesInput,
  optionalField(countsField),
  { allowedOverQuota: 'reserve', since: 4 },
)

/** Selects the steps of a job from a number on. With a `token`, there is an answer only while `IsActive` is true. */
export interface StepPageRequest extends AttemptId {
  readonly from: number
  /** For an attempt's first page: that of the steps before `from`. If the job has another, the page begins at 0. */
  readonly edition?: number | undefined
}

interface FirstPage {
  readonly steps: readonly NotedStep[]
  /** Of all the job's steps. */
  readonly count: number
  /** Pages belong together only if they agree on this. */
  readonly restarts: number
}

/**
 * An attempt's first page also has its assignment, without steps, and the hints that the steps' notes don't have.
 * Its `edition` rises whenever the job forgets steps.
 */
export type StepPage = FirstPage & Omit<ReplayHints, 'parallel'> & Optional<{ assignment: Assignment; edition: number }>

export const stepPageInput: OpenInput<StepPageRequest> = openInput<Omit<StepPageRequest, 'edition'>, { edition: number }>(
  recordField<Omit<StepPageRequest, 'edition'>>({ ...attemptFields, from: countField }),
  { edition: { field: countField, rule: 'longWorkflows' } },
)

export const ReadSteps: QueryType<StepPageRequest, StepPage | undefined> = defineQuery(
  'readSteps',
  stepPageInput,
  optionalField(
    openResult(recordField<FirstPage>({ steps: notedStepsField, count: countField, restarts: countField }), {
      assignment: assignmentField,
      reached: nameField,
      isOrdered: flagField,
      edition: countField,
      retried: listField(nameField, stepLimits.count),
    }),
  ),
  { since: 4 },
)

export const restartInput: OpenInput<AttemptId & { data: string }> = openInput(
  recordField<AttemptId & { data: string }>({ ...attemptFields, data: opaqueField }),
)

/** Like a `Finish` that completes the job, but starts it afresh with this data. Over quota, it must not make the job grow. */
export const Restart: CommandType<AttemptId & { data: string }, ReportAnswer> = defineCommand(
  'restart',
  restartInput,
  answerField,
  {
    allowedOverQuota: true,
    since: 4,
  },
)

export const retryFromInput: OpenInput<{ id: number; step: string }> = openInput(
  recordField<{ id: number; step: string }>({ id: countField, step: nameField }),
)

/** Like `Retry`, and forgets a step and those that were stored after it. */
export const RetryFrom: CommandType<{ id: number; step: string }, boolean> = defineCommand(
  'retryFrom',
  retryFromInput,
  booleanResult,
  { allowedOverQuota: 'reserve', since: 4 },
)

/** How the attempts of a job whose steps have failed differ from the count in its record. */
export interface AttemptTally {
  /** The attempts that restarts have taken off the count. */
  readonly earlier: number
  /** The counted attempts that only a step with attempts of its own has failed. They don't use up the job's. */
  readonly spared: number
  /** The count restarts at this number, so that a handler which has acted on `job.attempt` takes the same path in a replay. */
  readonly floor: number
  /** The latest attempt in which steps have failed, and how many of those steps are not stored yet. */
  readonly token: number
  readonly pending: number
  /** How many {@link FailedStep}s the job has. */
  readonly steps: number
  /** The step whose error has ended the attempt `culpritToken`. `''`: none. */
  readonly culprit: string
  readonly culpritToken: number
  /** Milliseconds that must pass after that attempt, because a step with attempts of its own has failed in it. */
  readonly backoff: number
}

export const tallyField: FieldCodec<AttemptTally> = recordField<AttemptTally>({
  earlier: countField,
  spared: countField,
  floor: countField,
  token: countField,
  pending: countField,
  steps: countField,
  culprit: nameField,
  culpritToken: countField,
  backoff: countField,
})

/** A step that has failed, and is not stored. */
export interface FailedStep {
  readonly name: string
  readonly failures: number
  /** The time of day at which its first try began. */
  readonly since: number
  /** The attempt in which it has last failed. */
  readonly token: number
}

export const failedStepField: FieldCodec<FailedStep> = recordField<FailedStep>({
  name: nameField,
  failures: countField,
  since: countField,
  token: countField,
})
