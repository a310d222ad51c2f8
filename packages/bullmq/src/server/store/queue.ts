import { countField, type FieldCodec, type Fields, flagField, recordField } from '@copycat/kit'
import { hashNumber, mixHash } from '@copycat/state-machine'
import { encodeEvent } from '../../formats/events.ts'
import { limits } from '../../formats/fields.ts'
import { type JobState, jobStates, type MetaField, never } from '../../formats/records.ts'

/** The stored counters and flags of a queue, including the number of jobs in each state. */
export interface QueueRecord extends Record<JobState, number> {
  lastJobId: number
  isPaused: boolean
  /** The value last published to the workers in the event `ready`. */
  readyAt: number
  /** Jobs that were started in the window of the rate limit, and the logged time at which the window ends. */
  limiterCount: number
  limiterEnd: number
  /** The key of the queue's stored events (0: it has none), their number, and their bytes of memory. */
  stream: number
  eventCount: number
  eventBytes: number
  /** During a restore from backup: the serial number of the job that the following attachments belong to. 0: skip them. */
  restoredSerial: number
}

const blankRecord: QueueRecord = {
  waiting: 0,
  prioritized: 0,
  delayed: 0,
  active: 0,
  completed: 0,
  failed: 0,
  'waiting-children': 0,
  lastJobId: 0,
  isPaused: false,
  readyAt: never,
  limiterCount: 0,
  limiterEnd: 0,
  stream: 0,
  eventCount: 0,
  eventBytes: 0,
  restoredSerial: 0,
}

export const queueRecordField: FieldCodec<QueueRecord> = recordField<QueueRecord>({
  ...(Object.fromEntries(jobStates.map((state) => [state, countField])) as Fields<Record<JobState, number>>),
  lastJobId: countField,
  isPaused: flagField,
  readyAt: countField,
  limiterCount: countField,
  limiterEnd: countField,
  stream: countField,
  eventCount: countField,
  eventBytes: countField,
  restoredSerial: countField,
})

/** Every command makes a copy, and a spread takes several times as long. */
function copyOf(record: QueueRecord): QueueRecord {
  return {
    waiting: record.waiting,
    prioritized: record.prioritized,
    delayed: record.delayed,
    active: record.active,
    completed: record.completed,
    failed: record.failed,
    'waiting-children': record['waiting-children'],
    lastJobId: record.lastJobId,
    isPaused: record.isPaused,
    readyAt: record.readyAt,
    limiterCount: record.limiterCount,
    limiterEnd: record.limiterEnd,
    stream: record.stream,
    eventCount: record.eventCount,
    eventBytes: record.eventBytes,
    restoredSerial: record.restoredSerial,
  }
}

/** Runs twice for each command, so it reads the fields directly. */
export function hashQueue(record: QueueRecord): number {
  const pending = record.waiting + 31 * record.prioritized + 961 * record.delayed + 29_791 * record['waiting-children']
  const started = record.active + 31 * record.completed + 961 * record.failed + Number(record.isPaused)
  const counters = record.lastJobId + record.limiterCount + record.eventCount + record.eventBytes + record.restoredSerial
  const times = mixHash(hashNumber(record.readyAt), hashNumber(record.limiterEnd))
  return mixHash(mixHash(hashNumber(pending), hashNumber(started)), mixHash(hashNumber(counters), times))
}

/** The working copy of a queue during one operation. `Store.commit` writes it back at the end of a command. */
export class Queue {
  readonly name: string
  readonly record: QueueRecord
  meta: readonly MetaField[]
  /** A queue that does not exist looks empty, and is not stored. So commands that only remove cannot grow the state. */
  exists: boolean
  /** The encoded events that the running command has emitted for this queue. */
  readonly events: string[] = []

  constructor(name: string, record: QueueRecord | undefined, meta: readonly MetaField[] = []) {
    this.name = name
    this.record = copyOf(record ?? blankRecord)
    this.meta = meta
    this.exists = record !== undefined
  }

  /** Whether as many jobs are active as the global concurrency allows. */
  get isMaxed(): boolean {
    return this.record.active >= (this.setting('concurrency') ?? Infinity)
  }

  get hasWaitingJobs(): boolean {
    return this.record.waiting + this.record.prioritized > 0
  }

  /** A field of the meta data as a number. Undefined if it is missing or no number. */
  setting(name: 'concurrency' | 'max' | 'duration' | 'opts.maxLenEvents'): number | undefined {
    const value = Number(this.meta.find((field) => field.name === name)?.value)
    return Number.isNaN(value) ? undefined : Math.min(Math.floor(Math.abs(value)), limits.number)
  }

  /** Milliseconds until the window of the rate limit ends. 0: none is open. */
  limiterTtl(time: number): number {
    return Math.max(0, Math.ceil(this.record.limiterEnd - time))
  }

  /**
   * Emits an event when the command ends.
   * @param event the event's name, then alternating field names and values.
   */
  emit(...event: string[]): void {
    this.events.push(encodeEvent(event))
  }
}
