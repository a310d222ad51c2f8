// The operations on children from revision 4 on. Those of revision 3 are in `workflow-operations.ts`.

import {
  booleanResult,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  flagField,
  listField,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import { limits } from './fields.ts'
import { type OpenInput, openInput, openResult } from './open-records.ts'
import { type AttemptId, attemptFields } from './worker-operations.ts'
import { batchFields, type ChildBatch, statusField, stepFields, type StepId, type WaitStatus } from './workflow-operations.ts'
import { type Child, type ChildCounts, childCountsField, childField } from './workflow-records.ts'

/** Which options a child has left to its parent. */
export interface Inheritance {
  readonly group: boolean
  readonly priority: boolean
}

export interface InheritingBatch extends ChildBatch {
  /** As for `RecordSteps`. */
  readonly isParallel?: boolean | undefined
  /** For each of the inputs. */
  readonly inherits: readonly Inheritance[]
}

export const inheritingBatchInput: OpenInput<InheritingBatch> = openInput(
  recordField<Omit<InheritingBatch, 'isParallel'>>({
    ...batchFields,
    inherits: listField(recordField<Inheritance>({ group: flagField, priority: flagField }), limits.jobs),
  }),
  { isParallel: { field: flagField, rule: 'histories' } },
)

/** Like `AddChildren`, for children that can have their parent's group and priority. */
export const AddInheritingChildren: CommandType<InheritingBatch, boolean> = defineCommand(
  'addInheritingChildren',
  inheritingBatchInput,
  booleanResult,
  { since: 4 },
)

export interface TimedWait extends StepId {
  readonly timeout: number | undefined
}

export interface WaitAnswer {
  readonly status: WaitStatus
  readonly counts: ChildCounts
  /** If the wait has timed out, the number of that timeout among those of its job. Otherwise 0. */
  readonly timeoutNumber: number
}

export const timedWaitInput: OpenInput<TimedWait> = openInput(
  recordField<TimedWait>({ ...stepFields, timeout: optionalField(rangeField(0, limits.duration)) }),
)

/** Like `AwaitChildren`, but also done once the timeout has passed since the job first asked. */
export const AwaitChildrenUntil: CommandType<TimedWait, WaitAnswer> = defineCommand(
  'awaitChildrenUntil',
  timedWaitInput,
  openResult(recordField<WaitAnswer>({ status: statusField, counts: childCountsField, timeoutNumber: countField })),
  { allowedOverQuota: 'reserve', since: 4 },
)

export interface ChildPageRequest extends AttemptId {
  readonly from: number
  readonly to: number
  /** As in the wait's answer. */
  readonly timeoutNumber: number
}

export const childPageInput: OpenInput<ChildPageRequest> = openInput(
  recordField<ChildPageRequest>({ ...attemptFields, from: countField, to: countField, timeoutNumber: countField }),
)

/** Like `ReadChildren`, with the children as they were at a timeout. */
export const ReadChildrenAt: QueryType<ChildPageRequest, readonly Child[]> = defineQuery(
  'childrenAt',
  childPageInput,
  listField(openResult(childField), limits.jobs),
  { since: 4 },
)
