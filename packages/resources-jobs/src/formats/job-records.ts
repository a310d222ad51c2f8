// Every job passes through these codecs several times on each member. They are written out, because the generic `recordField`
// reads fields by name, which is several times slower.

import { choiceField, type FieldCodec, flagField, listField, opaqueField, rangeField, recordField } from '@copycat/kit'
import type { SessionId } from '@copycat/utils'
import type { JobState } from '../job-types.ts'
import { limits, nameField, readAtMost, readText, unlimited } from './fields.ts'

export const jobStates: readonly JobState[] = ['waiting', 'delayed', 'retrying', 'active', 'completed', 'failed', 'cancelled']
export const stateField: FieldCodec<JobState> = choiceField(jobStates)

/** Why the queue has told a worker to stop an attempt. `''`: it has not. */
export type StopReason = '' | 'timeout' | 'requeue' | 'cancel'
export const stopField: FieldCodec<StopReason> = choiceField<StopReason>(['', 'timeout', 'requeue', 'cancel'])

/** Priorities are from `-priorityBound` to `priorityBound - 1`. */
// Decides replicated state.
export const priorityBound: number = 2 ** 31

/** The data and the options of a job. 0 and `''` mean none. */
export interface JobSpec {
  /** The job's serialized data. Unless it is small, it is dropped when the job is completed or cancelled. */
  readonly data: string
  readonly name: string
  readonly group: string
  readonly key: string
  readonly keyTtl: number
  readonly priority: number
  readonly maxAttempts: number
  readonly backoffDelay: number
  /** The backoff factor in thousandths: 2000 doubles the delay after each attempt. */
  readonly backoffFactor: number
  readonly backoffMaxDelay: number
  readonly attemptTimeout: number
  readonly maxInterruptions: number
  readonly atMostOnce: boolean
  readonly traceContext: string
  /** The schedule that has added the job, and the time of that occurrence. */
  readonly schedule: string
  readonly scheduledAt: number
}

// Decides replicated state.
const attemptsField = rangeField(1, unlimited)
// Decides replicated state.
const factorField = rangeField(1000, limits.backoffFactor)

export const specField: FieldCodec<JobSpec> = {
  write(out, spec) {
    opaqueField.write(out, spec.data)
    out.writeString(spec.name).writeString(spec.group).writeString(spec.key).writeVarint(spec.keyTtl)
    // Zigzag encoding, as in Protocol Buffers: small numbers of either sign take one byte.
    out.writeVarint(spec.priority < 0 ? -2 * spec.priority - 1 : 2 * spec.priority)
    out.writeVarint(spec.maxAttempts).writeVarint(spec.backoffDelay).writeVarint(spec.backoffFactor)
    out.writeVarint(spec.backoffMaxDelay).writeVarint(spec.attemptTimeout)
    out.writeVarint(spec.maxInterruptions).writeVarint(Number(spec.atMostOnce))
    out.writeString(spec.traceContext).writeString(spec.schedule).writeVarint(spec.scheduledAt)
  },
  read: (input) => ({
    data: input.sized(),
    name: readText(input, limits.nameBytes),
    group: readText(input, limits.nameBytes),
    key: readText(input, limits.nameBytes),
    keyTtl: readAtMost(input, limits.duration),
    priority: fromZigzag(readAtMost(input, 2 * priorityBound - 1)),
    maxAttempts: attemptsField.read(input),
    backoffDelay: readAtMost(input, limits.duration),
    backoffFactor: factorField.read(input),
    backoffMaxDelay: readAtMost(input, limits.duration),
    attemptTimeout: readAtMost(input, limits.duration),
    maxInterruptions: attemptsField.read(input),
    atMostOnce: flagField.read(input),
    traceContext: readText(input, limits.traceContextBytes),
    schedule: readText(input, limits.nameBytes),
    scheduledAt: input.varint(),
  }),
}

function fromZigzag(value: number): number {
  return (value >>> 1) ^ -(value & 1)
}

/** What a step of a handler has returned or thrown. */
export interface Step {
  readonly name: string
  /** The step's serialized return value, or its error. */
  readonly value: string
  /** If the step failed, the name of the step with which the handler went on. Otherwise `''`. */
  readonly next: string
}

export const stepField: FieldCodec<Step> = recordField<Step>({ name: nameField, value: opaqueField, next: nameField })
export const noSteps: readonly Step[] = Object.freeze([])

/** Stored by `promote`, and ends the sleeps before it. No handler can use its name. */
// Decides replicated state.
export const wakeUpStep: Step = Object.freeze({ name: '', value: '', next: '' })

/** The size that a step counts toward `limits.stepBytes`. At least 1. */
export function sizeOfStep({ name, value, next }: Step): number {
  return Math.max(1, name.length + value.length) + next.length
}

/** Most jobs have no steps, and reading none allocates nothing. */
export const stepsField: FieldCodec<readonly Step[]> = {
  write: listField(stepField, limits.steps).write,
  read(input) {
    const length = readAtMost(input, limits.steps)
    if (length === 0) return noSteps

    const steps = Array.from({ length }, () => stepField.read(input))
    if (steps.reduce((sum, step) => sum + sizeOfStep(step), 0) > limits.stepBytes) throw new RangeError('the steps are too large')
    return steps
  },
}

/** A job as a client adds it. It is due at the later of `delay` and `runAt`. */
export interface JobInput {
  readonly spec: JobSpec
  readonly delay: number
  /** Earliest start, in milliseconds since 1970, or the `endOfDelay`. 0: none. */
  readonly runAt: number
  /** Whether it replaces a job with the same key. */
  readonly replaces: boolean
  /** Steps that have already run. Empty, except for a job that is restored from a backup. */
  readonly steps: readonly Step[]
}

export const inputField: FieldCodec<JobInput> = {
  write(out, { spec, delay, runAt, replaces, steps }) {
    specField.write(out, spec)
    out.writeVarint(delay).writeVarint(runAt).writeVarint(Number(replaces))
    stepsField.write(out, steps)
  },
  read: (input) => ({
    spec: specField.read(input),
    delay: readAtMost(input, limits.duration),
    runAt: input.varint(),
    replaces: flagField.read(input),
    steps: stepsField.read(input),
  }),
}

/** A job in the replicated state. Timestamps are the cluster's time of day, in milliseconds since 1970. */
export interface JobRecord {
  readonly id: number
  readonly spec: JobSpec
  readonly addedAt: number
  readonly state: JobState
  /** Sort key among the jobs in the same state. Also the cursor for `list`. */
  readonly position: number
  /** When the job got its state. */
  readonly since: number
  /** The job's `position` when it is waiting. Kept while active and during a backoff, so a retry keeps its turn. 0: none yet. */
  readonly place: number
  /** Attempts that count toward `maxAttempts`, including the active one. */
  readonly attempts: number
  /** Attempts that stalled or were stopped by a drain since the job last stored a step, failed, snoozed or was retried. */
  readonly interruptions: number
  /** The fencing token of the latest attempt. 0: the job has never started. */
  readonly token: number
  /** The id of the worker that has the latest attempt, or has reported it. 0: the attempt has ended without a report. */
  readonly worker: number
  readonly stop: StopReason
  /** Whether the job blocks the other jobs of its group between two attempts, as `orderedGroups` requires. */
  readonly keepsGroup: boolean
  /**
   * Delayed or retrying job: the time of day at which it may start. From revision 2, it keeps that while it is waiting. Active
   * job: the logged time at which its attempt times out or, once told to stop, is ended without a report. 0: none.
   */
  readonly due: number
  /** The sum of {@link sizeOfStep} over the job's steps. 0: no steps. */
  readonly stepBytes: number
  /** The error of the last failed attempt, in the format of `encodeError`. `''`: none. */
  readonly error: string
  /** The serialized result if the job is completed, and otherwise its serialized progress. */
  readonly output: string
}

export const jobField: FieldCodec<JobRecord> = {
  write(out, job) {
    out.writeVarint(job.id)
    specField.write(out, job.spec)
    out.writeVarint(job.addedAt)
    stateField.write(out, job.state)
    out.writeVarint(job.position).writeVarint(job.since).writeVarint(job.place).writeVarint(job.attempts)
    out.writeVarint(job.interruptions).writeVarint(job.token).writeVarint(job.worker)
    stopField.write(out, job.stop)
    out.writeVarint(Number(job.keepsGroup)).writeVarint(job.due).writeVarint(job.stepBytes).writeString(job.error)
    opaqueField.write(out, job.output)
  },
  read: (input) => ({
    id: input.varint(),
    spec: specField.read(input),
    addedAt: input.varint(),
    state: stateField.read(input),
    position: input.varint(),
    since: input.varint(),
    place: input.varint(),
    attempts: input.varint(),
    interruptions: input.varint(),
    token: input.varint(),
    worker: input.varint(),
    stop: stopField.read(input),
    keepsGroup: flagField.read(input),
    due: input.varint(),
    stepBytes: input.varint(),
    error: readText(input, unlimited),
    output: input.sized(),
  }),
}

export function hasEnded({ state }: Pick<JobRecord, 'state'>): boolean {
  return state === 'completed' || state === 'failed' || state === 'cancelled'
}

/** Whether the job is waiting for the time of day in its `due`. */
export function isPostponed({ state }: JobRecord): boolean {
  return state === 'delayed' || state === 'retrying'
}

/** Names a job in the messages of servers. */
export function describeJob({ id, spec: { name } }: JobRecord): string {
  return name === '' ? `job ${id}` : `job ${id} (${name})`
}

/** A job as queries return it. */
export interface StoredJob {
  readonly job: JobRecord
  readonly steps: readonly Step[]
  /** The session of the worker that runs the job. 0: none. */
  readonly session: SessionId
}

/** What a worker needs to run an attempt. */
export interface Assignment {
  readonly attempt: number
  /** The cluster's time of day when it sent the assignment. */
  readonly timeOfDay: number
  readonly addedAt: number
  readonly spec: JobSpec
  readonly steps: readonly Step[]
}

export const assignmentField: FieldCodec<Assignment> = {
  write(out, { attempt, timeOfDay, addedAt, spec, steps }) {
    out.writeVarint(attempt).writeVarint(timeOfDay).writeVarint(addedAt)
    specField.write(out, spec)
    stepsField.write(out, steps)
  },
  read: (input) => ({
    attempt: input.varint(),
    timeOfDay: input.varint(),
    addedAt: input.varint(),
    spec: specField.read(input),
    steps: stepsField.read(input),
  }),
}

/** How a job has ended, for those who wait for its result. */
export interface JobEnd {
  readonly state: JobState | 'unknown'
  readonly error: string
  readonly output: string
}

const endStateField = choiceField<JobEnd['state']>([...jobStates, 'unknown'])

export const jobEndField: FieldCodec<JobEnd> = {
  write(out, { state, error, output }) {
    endStateField.write(out, state)
    out.writeString(error)
    opaqueField.write(out, output)
  },
  read: (input) => ({ state: endStateField.read(input), error: input.text(), output: input.sized() }),
}
