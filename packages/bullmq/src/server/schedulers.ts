import { numberKey, versionedMapOf } from '@copycat/kit'
import type { Snapshottable, VersionedMap } from '@copycat/state-machine'
import type { Advance, Advanced, Iteration, Scheduled, Upsert } from '../formats/commands.ts'
import { limits } from '../formats/fields.ts'
import { blankJob, ErrorCode, never, type Scheduler, schedulerField, type StoredJob } from '../formats/records.ts'
import type { Additions } from './additions.ts'
import type { Attachments } from './attachments.ts'
import type { Flows } from './flows.ts'
import type { Queue } from './store/queue.ts'
import type { Store } from './store/store.ts'
import { keyOf, textTable } from './store/tables.ts'

/** If the job id for an `every` scheduler's next due time is already taken, up to this many later intervals are tried. */
const maxSkippedDates = 32

/** Characters of a template that `AdvanceScheduler` copies without padding. They take up to 4 KB: 80 times a short command. */
const unpaddedLength = 2_000

/** Each character of padding allows this many more. They take up to 64 bytes, half of what the leader reserves for it. */
const lengthPerPadding = 32

const notAdvanced: Advanced = { id: '', neededPadding: 0 }

/** BullMQ's job schedulers. Each has one upcoming job. The worker that starts this job asks the scheduler for the next one. */
export class Schedulers {
  /** The schedulers, keyed by queue and scheduler id. */
  readonly table: VersionedMap<Scheduler> = versionedMapOf(schedulerField, { memoryBytes: memoryOfScheduler })
  /** The scheduler ids, sorted by queue and next due time. */
  readonly byDate: VersionedMap<string> = textTable()
  private readonly store: Store
  private readonly additions: Additions
  private readonly attachments: Attachments
  private readonly flows: Flows

  constructor(store: Store, additions: Additions, attachments: Attachments, flows: Flows) {
    this.store = store
    this.additions = additions
    this.attachments = attachments
    this.flows = flows
  }

  get parts(): Snapshottable[] {
    return [this.table, this.byDate]
  }

  get(queue: string, id: string): Scheduler | undefined {
    return id === '' ? undefined : this.table.get(keyOf(queue, id))
  }

  set(queue: string, scheduler: Scheduler): void {
    this.delete(queue, scheduler.id)
    this.table.set(keyOf(queue, scheduler.id), scheduler)
    this.byDate.set(keyOf(queue, numberKey(scheduler.next) + scheduler.id), scheduler.id)
  }

  delete(queue: string, id: string): void {
    const scheduler = this.get(queue, id)
    if (scheduler === undefined) return

    this.table.delete(keyOf(queue, id))
    this.byDate.delete(keyOf(queue, numberKey(scheduler.next) + id))
  }

  /** Whether this job is its scheduler's latest one. Removing it would stop the scheduler. */
  dependsOn(job: StoredJob): boolean {
    const scheduler = this.get(job.queue, job.schedulerId)
    return scheduler !== undefined && job.id === jobIdOf(scheduler.id, scheduler.next)
  }

  /** Adds or replaces a scheduler. Its upcoming job is replaced too, unless that has already started. */
  upsert(queue: Queue, upsert: Upsert): Scheduled {
    const { store } = this
    const { id, name, data, template, repeat, every } = upsert
    const former = this.get(queue.name, id)
    const latest = former && store.job(queue.name, jobIdOf(id, former.next))
    const replaced = latest !== undefined && isReplaceable(latest, queue) ? latest : undefined

    let next = every === 0 ? upsert.date : firstDate(upsert, store.now)
    // An upsert at each start of the application must not shift the interval.
    if (every > 0 && former?.every === every) next = replaced ? former.next : dateAfter(former.next, upsert, store.now)

    const newOffset = every === 0 ? 0 : next % every
    const ownOffset = replaced ? former!.offset : newOffset
    const offset = upsert.offset > 0 ? upsert.offset : ownOffset

    for (let skipped = 0; ![undefined, replaced].includes(store.job(queue.name, jobIdOf(id, next))); skipped++) {
      if (every === 0 && replaced !== undefined) break
      if (every === 0) return { code: ErrorCode.schedulerCollision, id: '', delay: 0 }
      if (skipped === maxSkippedDates) return { code: ErrorCode.schedulerSlotsBusy, id: '', delay: 0 }
      next = Math.min(next + every, never)
    }

    if (replaced !== undefined) this.deleteJob(replaced)

    // A promoted job may have run before its due time, which is still ahead. Delete it, so that the new job can take its id.
    const early = store.job(queue.name, jobIdOf(id, next))
    if (early !== undefined) this.deleteJob(early)

    const scheduler = { id, name, data, template, repeat, every, next, offset, iterationCount: former?.iterationCount ?? 1 }
    return this.addJob(queue, scheduler, upsert)
  }

  /** Adds a scheduler's next job. */
  advance(queue: Queue, advance: Advance): Advanced {
    const { id, producerId, padding } = advance
    const scheduler = this.get(queue.name, id)
    if (scheduler === undefined || producerId !== jobIdOf(id, scheduler.next)) return notAdvanced

    const neededPadding = Math.ceil((scheduler.name.length + scheduler.data.length - unpaddedLength) / lengthPerPadding)
    if (padding.length < neededPadding) return { id: '', neededPadding }

    const next = scheduler.every === 0 ? advance.date : dateAfter(scheduler.next, scheduler, this.store.now)
    if (this.store.job(queue.name, jobIdOf(id, next)) === undefined) {
      const iterationCount = Math.min(scheduler.iterationCount + 1, limits.number)
      return { id: this.addJob(queue, { ...scheduler, next, iterationCount }, advance).id, neededPadding: 0 }
    }

    queue.emit('duplicated', 'jobId', jobIdOf(id, next))
    return notAdvanced
  }

  remove(queue: Queue, id: string): boolean {
    const scheduler = this.get(queue.name, id)
    if (scheduler === undefined) return false

    const coming = this.store.job(queue.name, jobIdOf(id, scheduler.next))
    if (coming?.state === 'delayed') {
      this.deleteJob(coming)
      queue.emit('removed', 'jobId', coming.id, 'prev', 'delayed')
    }

    this.delete(queue.name, id)
    return true
  }

  private deleteJob(job: StoredJob): void {
    this.store.delete(job)
    this.attachments.discard(job)
    this.flows.onRemoved(job)
  }

  private addJob(queue: Queue, scheduler: Scheduler, { opts, priority, lifo }: Iteration): Scheduled {
    const { now } = this.store
    const id = jobIdOf(scheduler.id, scheduler.next)
    const delay = Math.max(0, scheduler.next - now)
    this.set(queue.name, scheduler)

    const definition = {
      ...blankJob,
      queue: queue.name,
      id,
      name: scheduler.name,
      data: scheduler.data,
      // Append `jobId` and `delay`, which only the server knows, without parsing the JSON. Of duplicate keys, the last one wins.
      opts: `${opts.slice(0, -1)},"jobId":${JSON.stringify(id)},"delay":${delay}}`,
      timestamp: now,
      delay,
      priority,
      schedulerId: scheduler.id,
    }
    return { ...this.additions.add({ definition, lifo, waitsForChildren: false, deduplication: undefined }), delay }
  }
}

/** Assumes two bytes per character, because finding out would search the whole template each time the scheduler advances. */
function memoryOfScheduler({ id, name, data, template, repeat }: Scheduler): number {
  return 300 + 2 * (id.length + name.length + data.length + template.length + repeat.length)
}

/** Whether an upsert may replace the scheduler's upcoming job. As in Redis, a waiting job in a paused queue is kept. */
function isReplaceable({ state }: StoredJob, { record }: Queue): boolean {
  return state === 'delayed' || state === 'prioritized' || (state === 'waiting' && !record.isPaused)
}

function jobIdOf(schedulerId: string, date: number): string {
  return `repeat:${schedulerId}:${date}`
}

type Interval = Pick<Scheduler, 'every' | 'offset'>

function firstDate(upsert: Upsert, now: number): number {
  if (upsert.startDate > 0) return Math.max(upsert.startDate, now)
  return upsert.offset > 0 ? alignedAfter(now, upsert) : now
}

/** The next due time of an `every` scheduler after `previous`. Due times that are already in the past are skipped. */
function dateAfter(previous: number, interval: Interval, now: number): number {
  return previous + interval.every < now ? alignedAfter(now, interval) : Math.min(previous + interval.every, never)
}

function alignedAfter(now: number, { every, offset }: Interval): number {
  const date = now - (now % every) + offset
  return Math.min(date > now ? date : date + every, never)
}
