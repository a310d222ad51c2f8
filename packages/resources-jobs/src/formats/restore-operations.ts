import {
  type CommandType,
  countField,
  defineCommand,
  flagField,
  noField,
  noResult,
  optionalField,
  rangeField,
  recordField,
} from '@copycat/kit'
import { type AddedCleanup, addedCleanupField, type StoredCleanup, storedCleanupField } from './cleanup-records.ts'
import { type DetailedJob, detailedJobField } from './failures.ts'
import { familyAdditions, type FamilyAdditions, parentageAdditions, type ParentageAdditions } from './family-records.ts'
import { limits, nameField } from './fields.ts'
import { inputField, type JobInput } from './job-records.ts'
import { type OpenInput, openInput, openResult, type Optional } from './open-records.ts'
import { type NotedStep, notedStepsField } from './step-records.ts'
import { type AttemptTally, type FailedStep, failedStepField, tallyField } from './step-operations.ts'
import {
  type Child,
  childField,
  type Family,
  familyField,
  type Message,
  messageField,
  type Parentage,
  parentageField,
  type StoredMessage,
  storedMessageField,
  type Wait,
  waitField,
} from './workflow-records.ts'

const ttlField = rangeField(0, limits.duration)

/** A job from a backup. If it has ended, it keeps its key for `keyTtl` more milliseconds. */
export interface RestoredJob {
  readonly stored: DetailedJob
  readonly keyTtl: number
}

/** Adds a job in the state that it had, under a new id. */
export const RestoreJob: CommandType<RestoredJob> = defineCommand(
  'restoreJob',
  { stored: detailedJobField, keyTtl: ttlField },
  noResult,
  { since: 2 },
)

/** Reserves the key of a job that the retention had removed, unless the key is in use. */
export const RestoreKey: CommandType<{ key: string; keyTtl: number }> = defineCommand(
  'restoreKey',
  { key: nameField, keyTtl: ttlField },
  noResult,
  { since: 2 },
)

/** Reserves ids for the linked jobs that this session is about to restore. */
export const ReserveIds: CommandType<number> = defineCommand('reserveIds', rangeField(1, 2 ** 31), noResult, { since: 3 })

/** Frees the ids of this session's restore, and the links of the jobs that it has not restored. */
export const EndRestore: CommandType<void> = defineCommand('endRestore', noField, noResult, { allowedOverQuota: true, since: 3 })

/** Something that belongs to a job which is yet to be restored. In place of ids, it has numbers among the reserved ones. */
export interface JobLink {
  readonly number: number
  readonly message?: Message | undefined
  readonly messageKey?: string | undefined
  readonly unread?: number | undefined
  readonly wait?: Wait | undefined
  readonly parentage?: Parentage | undefined
  readonly family?: Family | undefined
  readonly child?: { readonly index: number; readonly child: Child } | undefined
}

export const RestoreLink: CommandType<JobLink> = defineCommand(
  'restoreLink',
  recordField<JobLink>({
    number: countField,
    message: optionalField(messageField),
    messageKey: optionalField(nameField),
    unread: optionalField(countField),
    wait: optionalField(waitField),
    parentage: optionalField(parentageField),
    family: optionalField(familyField),
    child: optionalField(recordField<NonNullable<JobLink['child']>>({ index: countField, child: childField })),
  }),
  noResult,
  { since: 3 },
)

/** What revisions from 4 on have added to a {@link JobLink}. */
export interface AddedLinks {
  /** A page of steps, from the one with this number on. */
  readonly steps: { readonly first: number; readonly steps: readonly NotedStep[] }
  readonly restarts: number
  readonly storedCleanup: StoredCleanup
  /** Its `origin` is a number among the reserved ids. */
  readonly addedCleanup: AddedCleanup
  readonly undone: number
  /** One that a finished job has never read. */
  readonly keptMessage: StoredMessage
  readonly isHistoryLost: boolean
  readonly tally: AttemptTally
  readonly failedStep: FailedStep
  readonly message: StoredMessage
  /** The ignored add of that message, unless it shares the last one with an earlier message. */
  readonly messageAdd: JobInput
  /** These three add to the links that were restored before them. */
  readonly family: Optional<FamilyAdditions>
  readonly parentage: Optional<ParentageAdditions>
  readonly childEnd: { readonly index: number; readonly timeouts: number }
}

export type JobDetail = Pick<JobLink, 'number'> & Optional<AddedLinks>

export const jobDetailInput: OpenInput<JobDetail> = openInput<Pick<JobLink, 'number'>, AddedLinks>(
  recordField({ number: countField }),
  {
    steps: { field: recordField({ first: countField, steps: notedStepsField }), rule: 'longWorkflows' },
    restarts: { field: countField, rule: 'restarts' },
    storedCleanup: { field: storedCleanupField, rule: 'cleanups' },
    addedCleanup: { field: addedCleanupField, rule: 'cleanups' },
    undone: { field: countField, rule: 'cleanups' },
    keptMessage: { field: storedMessageField, rule: 'histories' },
    isHistoryLost: { field: flagField, rule: 'histories' },
    tally: { field: tallyField, rule: 'stepAttempts' },
    failedStep: { field: failedStepField, rule: 'stepAttempts' },
    message: { field: storedMessageField, rule: 'handlersEndWaits' },
    messageAdd: { field: inputField, rule: 'messagesHandedOn' },
    family: { field: openResult(recordField<object>({}), familyAdditions), rule: 'mendedChildren' },
    parentage: { field: openResult(recordField<object>({}), parentageAdditions), rule: 'mendedChildren' },
    childEnd: { field: recordField({ index: countField, timeouts: countField }), rule: 'childTimeouts' },
  },
)

/** Like {@link RestoreLink}, with a record that can gain fields. */
export const RestoreDetail: CommandType<JobDetail> = defineCommand('restoreDetail', jobDetailInput, noResult, { since: 4 })

/**
 * Like {@link RestoreJob}, under the reserved id with this number. With `hadKeyLast`, the job has failed, and no job has had its
 * key since.
 */
export const RestoreLinkedJob: CommandType<RestoredJob & { number: number; hadKeyLast: boolean }> = defineCommand(
  'restoreLinkedJob',
  { stored: detailedJobField, keyTtl: ttlField, number: countField, hadKeyLast: flagField },
  noResult,
  { since: 3 },
)
