import {
  booleanResult,
  choiceField,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  type FieldCodec,
  type Fields,
  listField,
  opaqueField,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import type { AddedJob } from '../job-types.ts'
import { limits, nameField } from './fields.ts'
import { inputField, type JobInput } from './job-records.ts'
import { type OpenInput, openInput, openResult } from './open-records.ts'
import { addedField, type JobSelector, selectorField } from './operations.ts'
import { type AttemptId, attemptFields } from './worker-operations.ts'
import {
  type Child,
  type ChildCounts,
  childCountsField,
  childField,
  type Message,
  messageField,
  namesField,
  traceContextField,
} from './workflow-records.ts'

/** For commands that let a job go on. Without the reserve, a queue that is over quota could never be worked off. */
const makesProgress = { allowedOverQuota: 'reserve', since: 3 } as const

export interface Delivery {
  readonly job: JobSelector
  readonly message: Message
  /** A job takes only one message with this key. `''`: none. */
  readonly key: string
}

/** Stores a message with its job. Over quota, the handler accepts only one that the job is waiting for. */
export const SendMessage: CommandType<Delivery, AddedJob> = defineCommand(
  'send',
  { job: selectorField, message: messageField, key: nameField },
  addedField,
  makesProgress,
)

export interface FullDelivery extends Delivery {
  /** The only wait that may take the message. `''`: any. */
  readonly step?: string
  /** The time of day at which the definition's timer that sends the message was due. 0: none. */
  readonly dueAt?: number
  readonly traceContext?: string | undefined
}

type FirstFields = Required<Omit<FullDelivery, 'traceContext'>>

export const deliveryInput: OpenInput<FirstFields & FullDelivery> = openInput(
  recordField<FirstFields>({
    job: selectorField,
    message: messageField,
    key: nameField,
    step: nameField,
    dueAt: countField,
  }),
  { traceContext: { field: traceContextField, rule: 'tracedMessages' } },
)

/** Like {@link SendMessage}, with a record that can gain fields. */
export const DeliverMessage: CommandType<FirstFields & FullDelivery, AddedJob> = defineCommand(
  'deliver',
  deliveryInput,
  addedField,
  {
    ...makesProgress,
    since: 4,
  },
)

/** A step of an attempt. */
export interface StepId extends AttemptId {
  readonly step: string
}

export const stepFields: Fields<StepId> = { ...attemptFields, step: nameField }

/** `pending`: the handler must snooze, which parks its job. `lost`: the attempt has ended. */
export type WaitStatus = 'done' | 'pending' | 'lost'

export const statusField: FieldCodec<WaitStatus> = choiceField<WaitStatus>(['done', 'pending', 'lost'])

export interface MessageRequest extends StepId {
  readonly names: readonly string[]
  readonly timeout: number | undefined
}

export interface MessageAnswer {
  readonly status: WaitStatus
  readonly body: string
  /** Of the message that this command has taken. Only {@link EndWait} returns it. */
  readonly traceContext?: string | undefined
}

const requestFields = { ...stepFields, names: namesField, timeout: optionalField(rangeField(0, limits.duration)) }
const answerField = recordField<{ status: WaitStatus; body: string }>({ status: statusField, body: opaqueField })

/** Stores the first message with one of the names as the step, or begins a wait for it. After the timeout, the step is empty. */
export const AwaitMessage: CommandType<MessageRequest, MessageAnswer> = defineCommand(
  'awaitMessage',
  requestFields,
  answerField,
  makesProgress,
)

/**
 * Like {@link AwaitMessage}, but over quota it only ends a wait, and begins none. No quota refuses that, because the
 * step takes about the room that the wait and the message free, and the job's end may be what a full queue needs.
 */
export const EndWait: CommandType<MessageRequest, MessageAnswer> = defineCommand(
  'endWait',
  requestFields,
  openResult(answerField, { traceContext: traceContextField }),
  { allowedOverQuota: true, since: 4 },
)

/** Returns the counts of all the job's children. If none is unfinished, their outcomes are final from now on. */
export const AwaitChildren: CommandType<StepId, { status: WaitStatus; counts: ChildCounts }> = defineCommand(
  'awaitChildren',
  stepFields,
  recordField<{ status: WaitStatus; counts: ChildCounts }>({ status: statusField, counts: childCountsField }),
  makesProgress,
)

export interface ChildBatch extends StepId {
  readonly value: string
  readonly inputs: readonly JobInput[]
  /** How many children the same call will add after these. They count toward the limit already. */
  readonly following: number
}

export const batchFields: Fields<ChildBatch> = {
  ...stepFields,
  value: opaqueField,
  inputs: listField(inputField, limits.jobs),
  following: countField,
}

/** Adds children and stores the step, unless the job has that step. Returns false if the attempt has ended. */
export const AddChildren: CommandType<ChildBatch, boolean> = defineCommand(
  'addChildren',
  recordField(batchFields),
  booleanResult,
  { since: 3 },
)

/** Returns a page of the children from the index `from` to before `to`. It is empty if the attempt has ended. */
export const ReadChildren: QueryType<AttemptId & { from: number; to: number }, readonly Child[]> = defineQuery(
  'children',
  { ...attemptFields, from: countField, to: countField },
  listField(childField, limits.jobs),
  { since: 3 },
)
