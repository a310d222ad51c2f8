import { numberKey, numberKeyLength } from '@copycat/kit'
import type { Command } from '@copycat/protocol'
import { Pause, type Restoration, Restore, SetMeta } from '../formats/commands.ts'
import { limits } from '../formats/fields.ts'
import { childKinds, jobStates, type StoredJob } from '../formats/records.ts'
import { reserveId } from './additions.ts'
import { attachmentPrefix } from './attachments.ts'
import type { Queue } from './store/queue.ts'
import type { State } from './state.ts'
import { copyOf } from './store/store.ts'
import { keyOf } from './store/tables.ts'

const nothing: Restoration = {
  job: undefined,
  successor: undefined,
  attachment: undefined,
  scheduler: undefined,
  deduplication: undefined,
}

/**
 * The commands that write all queues into another resource, without their events and metrics. The queues are paused meanwhile:
 * a child must not complete before its parent is there.
 */
export function* recreate(state: State, time: number): Generator<Command<unknown>, void, undefined> {
  const { store } = state
  for (const queue of store.queues.keys()) yield new Pause({ queue, now: 0, isPaused: true })

  for (const queue of store.queues.keys()) {
    yield new SetMeta({ queue, now: 0, fields: store.meta.get(queue) ?? [] })
    for (const record of recordsOf(state, queue, time)) yield new Restore({ queue, now: 0, ...nothing, ...record })
  }

  for (const [queue, { isPaused }] of store.queues) yield new Pause({ queue, now: 0, isPaused })
}

function* recordsOf(state: State, queue: string, time: number): Generator<Partial<Restoration>, void, undefined> {
  const { store, attachments, flows, schedulers, deduplications } = state
  const prefix = keyOf(queue, '')

  for (const job of jobStates.flatMap((name) => [...store.inState(queue, name)])) {
    yield { job, successor: attachments.successors.get(job.serial) }
    for (const kind of [...childKinds, 'log'] as const) {
      const from = kind === 'log' ? numberKey(job.logStart) : ''
      for (const [key, value] of attachments.table.entriesWithPrefix(attachmentPrefix(job, kind), from))
        yield {
          attachment: { key: key.slice(numberKeyLength), value: kind === 'processed' ? flows.resultOf(key, value) : value },
        }
    }
  }

  for (const [, scheduler] of schedulers.table.entriesWithPrefix(prefix)) yield { scheduler }

  for (const [key, { jobId, end }] of deduplications.table.entriesWithPrefix(prefix)) {
    const ttl = end === 0 ? 0 : Math.min(Math.ceil(end - deduplications.downtime - time), limits.number)
    if (end === 0 || ttl > 0) yield { deduplication: { id: key.slice(prefix.length), jobId, ttl } }
  }
}

/** Adds one record, unless the queue has it already. */
export function restore(state: State, queue: Queue, record: Restoration): void {
  const { job, successor, attachment, scheduler, deduplication } = record
  const { attachments, schedulers, deduplications } = state
  queue.exists = true

  if (job !== undefined) queue.record.restoredSerial = restoreJob(state, queue, job)
  if (successor !== undefined && queue.record.restoredSerial !== 0)
    attachments.successors.set(queue.record.restoredSerial, successor)
  if (attachment !== undefined && queue.record.restoredSerial !== 0)
    attachments.table.set(numberKey(queue.record.restoredSerial) + attachment.key, attachment.value)

  if (scheduler !== undefined && schedulers.get(queue.name, scheduler.id) === undefined) schedulers.set(queue.name, scheduler)

  if (deduplication === undefined) return
  const { id, jobId, ttl } = deduplication
  const key = keyOf(queue.name, id)
  if (deduplications.get(key) === undefined) deduplications.set(key, { jobId, end: ttl === 0 ? 0 : deduplications.endAfter(ttl) })
}

/** @returns the serial number of the restored job, or 0 if the queue already had the job. */
function restoreJob({ store }: State, queue: Queue, job: StoredJob): number {
  let { id } = job
  // A recreated queue generates ids from 1 again. If this id now belongs to another job, restore under a new id.
  if (/^\d{1,16}$/.test(id) && (store.job(queue.name, id) ?? job).timestamp !== job.timestamp) id = `${id}-${job.timestamp}`
  if (store.job(queue.name, id) !== undefined) return 0
  reserveId(queue, id)

  const restored = Object.assign(copyOf(job), { queue: queue.name, id, serial: store.next(), token: '', lockEnd: 0 })

  // A job that was active in the backup has no worker any more, so put it at the front of the waiting list.
  store.add(restored, job.state === 'active' ? { state: 'waiting', isFirst: true } : { state: job.state, score: job.score })
  return restored.serial
}
