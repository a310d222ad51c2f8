import {
  type CommandType,
  countField,
  defineCommand,
  type FieldCodec,
  flagField,
  listField,
  optionalField,
  recordField,
} from '@copycat/kit'
import { limits, nameField } from './fields.ts'
import { type Step, stepsField } from './job-records.ts'
import { type OpenInput, openInput } from './open-records.ts'
import { attemptFields, type SavedSteps } from './worker-operations.ts'

/** Whether this is the final error of a step with attempts of its own, after which the handler has begun no other step yet. */
export function isUnfollowed({ name, next }: Step): boolean {
  return next === name && name !== ''
}

/** What has become of some steps of an attempt. */
export interface StepOutcomes extends SavedSteps {
  /** The steps that have failed in this attempt, and are not stored. */
  readonly failed: readonly string[]
  /** Whether the handler has read `job.attempt`, and so may have chosen by it to go on after the errors among `steps`. */
  readonly dependsOnCount: boolean
}

export interface AttemptCounts {
  /** The job's count of attempts, which may have restarted. */
  readonly attempt: number
  /** The job's own option. */
  readonly maxAttempts: number
  readonly spared: number
  /** For each of the `failed` steps, in how many attempts it has failed. */
  readonly failures: readonly number[]
}

export const stepOutcomesInput: OpenInput<StepOutcomes> = openInput(
  recordField<StepOutcomes>({
    ...attemptFields,
    steps: stepsField,
    failed: listField(nameField, limits.steps),
    dependsOnCount: flagField,
  }),
)

const countsField = recordField<AttemptCounts>({
  attempt: countField,
  maxAttempts: countField,
  spared: countField,
  failures: listField(countField, limits.steps),
})

/** Like `SaveSteps`, and also counts failures. A repetition changes nothing. Returns undefined if the attempt has ended. */
export const RecordSteps: CommandType<StepOutcomes, AttemptCounts | undefined> = defineCommand(
  'recordSteps',
  stepOutcomesInput,
  optionalField(countsField),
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
}

export const tallyField: FieldCodec<AttemptTally> = recordField<AttemptTally>({
  earlier: countField,
  spared: countField,
  floor: countField,
  token: countField,
  pending: countField,
  steps: countField,
})

/** A step that has failed, and is not stored. */
export interface FailedStep {
  readonly name: string
  readonly failures: number
  /** The attempt in which it has last failed. */
  readonly token: number
}

export const failedStepField: FieldCodec<FailedStep> = recordField<FailedStep>({
  name: nameField,
  failures: countField,
  token: countField,
})
