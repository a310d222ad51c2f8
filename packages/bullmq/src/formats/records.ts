import {
  choiceField,
  countField,
  type FieldCodec,
  type Fields,
  flagField,
  listField,
  optionalField,
  recordField,
  textField,
} from '@copycat/kit'
import { idField, jobIdField, limitedText, limits, numberField, queueField, tokenField } from './fields.ts'

export const jobStates = ['waiting', 'prioritized', 'delayed', 'active', 'completed', 'failed', 'waiting-children'] as const
export type JobState = (typeof jobStates)[number]
export const stateField: FieldCodec<JobState> = choiceField(jobStates)

/** The status of a child job, as its parent records it. */
export const childKinds = ['unprocessed', 'processed', 'ignored', 'failed'] as const
export type ChildKind = (typeof childKinds)[number]

/** What the failure of a child means for its parent. By default the parent goes on waiting. */
export const failureRules = ['wait', 'failParent', 'continueParent', 'ignoreDependency', 'removeDependency'] as const
export type FailureRule = (typeof failureRules)[number]
const failureRuleField = choiceField(failureRules)

/** Why a command had no effect. These are the numbers of BullMQ's `ErrorCode`, which servers cannot import. */
export const ErrorCode = {
  none: 0,
  jobNotFound: -1,
  lockNotFound: -2,
  wrongState: -3,
  pendingChildren: -4,
  parentNotFound: -5,
  lockMismatch: -6,
  otherParent: -7,
  ownedByScheduler: -8,
  failedChildren: -9,
  schedulerCollision: -10,
  schedulerSlotsBusy: -11,
} as const

/** A date that never comes. */
export const never: number = limits.number

/** BullMQ passes this token to act on a job without its lock. */
export const noToken = '0'

export const dataField: FieldCodec<string> = limitedText('the data of a job', limits.data)
export const returnValueField: FieldCodec<string> = limitedText('the return value of a job', limits.data)
export const progressField: FieldCodec<string> = limitedText('the progress of a job', limits.text)
export const optionsField: FieldCodec<string> = limitedText('the options of a job', limits.text)
export const errorField: FieldCodec<string> = limitedText('the error of a job', limits.text)
export const workerNameField: FieldCodec<string> = limitedText('the name of a worker', limits.name)
const nameField = limitedText('the name of a job', limits.id)

/** The fields of a job that its producer sets. Servers do not parse `data` and `opts`, which are JSON. `''` means "not set". */
export interface JobDefinition {
  readonly queue: string
  readonly id: string
  readonly name: string
  readonly data: string
  readonly opts: string
  readonly timestamp: number
  readonly delay: number
  readonly priority: number
  readonly schedulerId: string
  readonly deduplicationId: string
  readonly parentQueue: string
  readonly parentId: string
  readonly onFailure: FailureRule
}

// Every job passes through the codecs of its definition and its stored record several times on each member. They are written out,
// because the generic `recordField` accesses fields by name, which is several times slower.
const definitionField: FieldCodec<JobDefinition> = {
  write(out, job) {
    queueField.write(out, job.queue)
    jobIdField.write(out, job.id)
    nameField.write(out, job.name)
    dataField.write(out, job.data)
    optionsField.write(out, job.opts)

    numberField.write(out, job.timestamp)
    numberField.write(out, job.delay)
    numberField.write(out, job.priority)

    idField.write(out, job.schedulerId)
    idField.write(out, job.deduplicationId)
    queueField.write(out, job.parentQueue)
    idField.write(out, job.parentId)
    failureRuleField.write(out, job.onFailure)
  },
  read: (input) => ({
    queue: queueField.read(input),
    id: jobIdField.read(input),
    name: nameField.read(input),
    data: dataField.read(input),
    opts: optionsField.read(input),
    timestamp: numberField.read(input),
    delay: numberField.read(input),
    priority: numberField.read(input),
    schedulerId: idField.read(input),
    deduplicationId: idField.read(input),
    parentQueue: queueField.read(input),
    parentId: idField.read(input),
    onFailure: failureRuleField.read(input),
  }),
}

/** BullMQ's options of deduplication. */
export interface DeduplicationRule {
  /** Milliseconds for which the deduplication id is held. 0: until the job has finished. */
  readonly ttl: number
  readonly extend: boolean
  readonly replace: boolean
  readonly reschedule: boolean
  readonly keepLastIfActive: boolean
}

/** A job that is to be added. Without an `id`, it gets the next number of its queue. */
export interface NewJob {
  readonly definition: JobDefinition
  readonly lifo: boolean
  readonly waitsForChildren: boolean
  readonly deduplication: DeduplicationRule | undefined
}

export const newJobField: FieldCodec<NewJob> = recordField<NewJob>({
  definition: definitionField,
  lifo: flagField,
  waitsForChildren: flagField,
  deduplication: optionalField(
    recordField<DeduplicationRule>({
      ttl: numberField,
      extend: flagField,
      replace: flagField,
      reschedule: flagField,
      keepLastIfActive: flagField,
    }),
  ),
})

/** A job as servers keep it. */
export interface StoredJob extends JobDefinition {
  /** A unique number that, unlike a job id, is never reused. Logs and child records use it, so they can be deleted lazily. */
  readonly serial: number
  readonly state: JobState
  /** The list of a state is sorted by `score`, which is a date or a priority, and then by `order`. */
  readonly score: number
  readonly order: number
  readonly attemptsMade: number
  readonly attemptsStarted: number
  readonly stalledCounter: number
  readonly processedOn: number
  readonly finishedOn: number
  readonly processedBy: string
  /** The lock token of an active job, and the logged time at which the lock expires. */
  readonly token: string
  readonly lockEnd: number
  readonly progress: string
  readonly returnValue: string
  readonly failedReason: string
  readonly stacktrace: string
  /** If not empty, the next worker that fetches the job fails it with this reason, instead of running it. */
  readonly deferredFailure: string
  /** The job's log consists of the row numbers from `logStart` up to, but not including, `logEnd`. */
  readonly logStart: number
  readonly logEnd: number
  /** One bit for each long text that takes two bytes per character, so that no command has to search a stored text again. */
  readonly wideTexts: number
}

/** The JSON of a stored return value. `null` is stored as an empty text. */
export function jsonOf(returnValue: string): string {
  return returnValue === '' ? 'null' : returnValue
}

/** The template from which all job records are copied, so that they share one hidden class and V8 copies them quickly. */
export const blankJob: StoredJob = {
  queue: '',
  id: '',
  name: '',
  data: '',
  opts: '',
  timestamp: 0,
  delay: 0,
  priority: 0,
  schedulerId: '',
  deduplicationId: '',
  parentQueue: '',
  parentId: '',
  onFailure: 'wait',
  serial: 0,
  state: 'waiting',
  score: 0,
  order: 0,
  attemptsMade: 0,
  attemptsStarted: 0,
  stalledCounter: 0,
  processedOn: 0,
  finishedOn: 0,
  processedBy: '',
  token: '',
  lockEnd: 0,
  progress: '',
  returnValue: '',
  failedReason: '',
  stacktrace: '',
  deferredFailure: '',
  logStart: 0,
  logEnd: 0,
  wideTexts: 0,
}

/** `read` lists the fields in the order of {@link blankJob}, so that its records have the same hidden class. */
export const storedJobField: FieldCodec<StoredJob> = {
  write(out, job) {
    definitionField.write(out, job)
    countField.write(out, job.serial)
    stateField.write(out, job.state)
    numberField.write(out, job.score)
    countField.write(out, job.order)

    numberField.write(out, job.attemptsMade)
    numberField.write(out, job.attemptsStarted)
    numberField.write(out, job.stalledCounter)
    numberField.write(out, job.processedOn)
    numberField.write(out, job.finishedOn)

    workerNameField.write(out, job.processedBy)
    tokenField.write(out, job.token)
    countField.write(out, job.lockEnd)

    progressField.write(out, job.progress)
    returnValueField.write(out, job.returnValue)
    errorField.write(out, job.failedReason)
    errorField.write(out, job.stacktrace)
    errorField.write(out, job.deferredFailure)

    numberField.write(out, job.logStart)
    numberField.write(out, job.logEnd)
    countField.write(out, job.wideTexts)
  },
  read: (input) => ({
    queue: queueField.read(input),
    id: jobIdField.read(input),
    name: nameField.read(input),
    data: dataField.read(input),
    opts: optionsField.read(input),
    timestamp: numberField.read(input),
    delay: numberField.read(input),
    priority: numberField.read(input),
    schedulerId: idField.read(input),
    deduplicationId: idField.read(input),
    parentQueue: queueField.read(input),
    parentId: idField.read(input),
    onFailure: failureRuleField.read(input),
    serial: countField.read(input),
    state: stateField.read(input),
    score: numberField.read(input),
    order: countField.read(input),
    attemptsMade: numberField.read(input),
    attemptsStarted: numberField.read(input),
    stalledCounter: numberField.read(input),
    processedOn: numberField.read(input),
    finishedOn: numberField.read(input),
    processedBy: workerNameField.read(input),
    token: tokenField.read(input),
    lockEnd: countField.read(input),
    progress: progressField.read(input),
    returnValue: returnValueField.read(input),
    failedReason: errorField.read(input),
    stacktrace: errorField.read(input),
    deferredFailure: errorField.read(input),
    logStart: numberField.read(input),
    logEnd: numberField.read(input),
    wideTexts: countField.read(input),
  }),
}

/** The fields of a job scheduler that the client sets. */
export interface SchedulerDefinition {
  readonly id: string
  readonly name: string
  readonly data: string
  /** As JSON: the options of the job template, and the remaining repeat options. Only clients parse them. */
  readonly template: string
  readonly repeat: string
  /** Interval in milliseconds. 0: the scheduler has a cron pattern, from which clients compute each due time. */
  readonly every: number
}

/** Scheduler ids are limited more tightly than job ids, because their jobs have the id `repeat:schedulerId:timestamp`. */
export const schedulerFields: Fields<SchedulerDefinition> = {
  id: {
    write: (out, id) => idField.write(out, checkedSchedulerId(id)),
    read: (input) => checkedSchedulerId(idField.read(input)),
  },
  name: nameField,
  data: dataField,
  template: optionsField,
  repeat: optionsField,
  every: numberField,
}

function checkedSchedulerId(id: string): string {
  if (id === '' || id.length > limits.name) throw new RangeError(`the id of a scheduler must have 1 to ${limits.name} characters`)
  return id
}

export interface Scheduler extends SchedulerDefinition {
  /** The due time of the latest job that the scheduler has added. */
  readonly next: number
  readonly offset: number
  readonly iterationCount: number
}

export const schedulerField: FieldCodec<Scheduler> = recordField<Scheduler>({
  ...schedulerFields,
  next: numberField,
  offset: numberField,
  iterationCount: numberField,
})

export interface MetaField {
  readonly name: string
  readonly value: string
}

export const metaNameField: FieldCodec<string> = limitedText('the name of a setting', limits.name)
export const metaField: FieldCodec<readonly MetaField[]> = listField(
  recordField<MetaField>({ name: metaNameField, value: limitedText('the value of a setting', limits.id) }),
  limits.metaFields,
)

/** How many jobs have completed or failed, as BullMQ's `getMetrics` reports it. */
export interface Metrics {
  readonly count: number
  /** When the latest data point was recorded, and the value of `count` at that moment. */
  readonly previousDate: number
  readonly previousCount: number
  /**
   * The number of jobs in each minute, latest first, each followed by a comma. `-n` stands for n minutes without a job, so that a
   * short command cannot add a long text: `'-2,3,12,'` is 0, 0, 3, 12.
   */
  readonly points: string
}

export const metricsField: FieldCodec<Metrics> = recordField<Metrics>({
  count: countField,
  previousDate: countField,
  previousCount: countField,
  points: textField,
})
