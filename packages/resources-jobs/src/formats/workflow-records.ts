import {
  choiceField,
  countField,
  type FieldCodec,
  type Fields,
  flagField,
  listField,
  opaqueField,
  recordField,
} from '@copycat/kit'
import type { DetailedJob } from './failures.ts'
import type { NotedStep } from './step-records.ts'
import { limits, nameField, shortOpaque, shortText, unlimited } from './fields.ts'
import { openResult, type Optional } from './open-records.ts'

// Decides replicated state.
export const workflowLimits = {
  messageBytes: 65_536,
  /** Of one job. */
  unreadMessages: 1_000,
  children: 200_000,
  /** The names of messages that one wait accepts. */
  names: 20,
} as const

/** A message that its job has yet to read. */
export interface Message {
  readonly name: string
  /** The serialized name and value, which become the value of the step that receives the message. */
  readonly body: string
}

export const messageField: FieldCodec<Message> = recordField<Message>({
  name: nameField,
  body: shortOpaque(workflowLimits.messageBytes),
})

/** What a mailbox knows of a message from revision 4 on. */
export interface MessageDetails {
  /** The only wait that may take it. */
  readonly step: string
  /** The time of day that decides whether it is in time for a wait. */
  readonly sentAt: number
  /** The number of the ignored add that came with it. */
  readonly add: number
  /** Its deduplication key, if it has an `add`. */
  readonly key: string
  /** That of its sender. */
  readonly traceContext: string
}

export type StoredMessage = Message & Optional<MessageDetails>

export const traceContextField: FieldCodec<string> = shortText(limits.traceContextBytes)

const detailFields = { step: nameField, sentAt: countField, add: countField, key: nameField, traceContext: traceContextField }

export const messageDetailsField: FieldCodec<Optional<MessageDetails>> = openResult<object, MessageDetails>(
  recordField({}),
  detailFields,
)

export const storedMessageField: FieldCodec<StoredMessage> = openResult<Message, MessageDetails>(messageField, detailFields)

export type WaitKind = 'message' | 'children'

export const namesField: FieldCodec<readonly string[]> = listField(nameField, workflowLimits.names)

/** What a job waits for. Times are the cluster's time of day. */
export interface Wait {
  readonly kind: WaitKind
  readonly step: string
  readonly names: readonly string[]
  readonly since: number
  /** 0: none. */
  readonly deadline: number
  /** The attempt that has last asked. Only its snooze parks the job. */
  readonly token: number
  /** Whether the job is `delayed` for this wait. Until its handler has ended, it is still active. */
  readonly isParked: boolean
}

export const waitField: FieldCodec<Wait> = recordField<Wait>({
  kind: choiceField<WaitKind>(['message', 'children']),
  step: nameField,
  names: namesField,
  since: countField,
  deadline: countField,
  token: countField,
  isParked: flagField,
})

export const childEnds = ['completed', 'failed', 'cancelled', 'duplicate'] as const
export type ChildEnd = (typeof childEnds)[number]

/** A child as its parent sees it. The outcome is a copy, so that nothing which happens to the child's job can take it away. */
export interface Child {
  readonly id: number
  readonly key: string
  /** Only of an unfinished child. */
  readonly group: string
  readonly state: ChildEnd | 'unfinished'
  readonly error: string
  readonly output: string
}

export const childFields: Fields<Child> = {
  id: countField,
  key: nameField,
  group: nameField,
  state: choiceField<Child['state']>(['unfinished', ...childEnds]),
  error: shortText(unlimited),
  output: opaqueField,
}

export const childField: FieldCodec<Child> = recordField(childFields)

/** How many children a job has added, and how many of them have ended in each way. */
export type ChildCounts = Readonly<Record<ChildEnd | 'total', number>>

const countFields = { total: countField, completed: countField, failed: countField, cancelled: countField, duplicate: countField }

export const childCountsField: FieldCodec<ChildCounts> = recordField<ChildCounts>(countFields)

export function unfinishedOf({ total, completed, failed, cancelled, duplicate }: ChildCounts): number {
  return total - completed - failed - cancelled - duplicate
}

/** The children of one parent. */
export interface Family extends ChildCounts {
  /** The parent has been told how this many children have ended, so a `retry` can't change that any more. */
  readonly sealed: number
  /** Whether the parent has completed or was cancelled. The counts no longer change then. */
  readonly isReleased: boolean
}

export const familyFields: Fields<Family> = { ...countFields, sealed: countField, isReleased: flagField }
export const familyField: FieldCodec<Family> = recordField(familyFields)

/** Where a job is among the children of its parent. */
export interface Parentage {
  readonly parent: number
  readonly index: number
}

export const parentageFields: Fields<Parentage> = { parent: countField, index: countField }
export const parentageField: FieldCodec<Parentage> = recordField(parentageFields)

/** What a workflow has besides its steps. */
export interface Story {
  readonly stepCount: number
  readonly restarts: number
  /** The step whose error has ended the latest attempt. `''`: none. */
  readonly failedStep: string
  readonly isHistoryLost: boolean
  /** The first of the unread messages. */
  readonly messages: readonly Message[]
  /** Stored ones have the id 0. */
  readonly cleanups: readonly { readonly step: string; readonly id: number }[]
  /** The job after which this one cleans up. 0: none. */
  readonly cleanupOf: number
  /** When each of `messages` was sent, or 0 if that isn't stored. Present if it is for one of them. */
  readonly messageTimes?: readonly number[] | undefined
}

export const storyField: FieldCodec<Omit<Story, 'messageTimes'>> = recordField<Omit<Story, 'messageTimes'>>({
  stepCount: countField,
  restarts: countField,
  failedStep: nameField,
  isHistoryLost: flagField,
  messages: listField(messageField, unlimited),
  cleanups: listField(recordField<Story['cleanups'][number]>({ step: nameField, id: countField }), unlimited),
  cleanupOf: countField,
})

/** A job with its links to other jobs. */
export interface LinkedJob extends DetailedJob {
  /** The first page, with the steps that `promote` has stored. */
  readonly steps: readonly NotedStep[]
  /** Undefined for a job that has nothing of this to tell. */
  readonly story?: Story | undefined
  /** Only while the job is parked. */
  readonly wait: Wait | undefined
  /** 0: none. */
  readonly parent: number
  readonly children: ChildCounts | undefined
  readonly unread: number
  /** Present if the failures of steps have made these differ from the count in the job's record. */
  readonly attempts?: { readonly total: number; readonly counted: number } | undefined
  /** True for a failed job that a bulk retry skips. */
  readonly isWrittenOff?: boolean | undefined
  /** The number of the first of `steps`. Present if the request has a window of steps. */
  readonly firstStep?: number | undefined
  /** True if the request has a window of steps, and the job has failed, and its parent has gone on without it. */
  readonly isLeftBehind?: boolean | undefined
  /** True if the request is for one job with a window of steps, and the job's failed step is stored before that window. */
  readonly isFailedStepEarlier?: boolean | undefined
}
