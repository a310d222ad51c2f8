import { numberKey } from '@copycat/core/kit'
import type { Commit, Executor, VersionedMap } from '@copycat/state-machine'
import { type Address, type CallType, limits } from '../formats/fields.ts'
import * as queries from '../formats/queries.ts'
import type { Entry, ListName, Page, QueueStatus, Range, Selection, StalledPage } from '../formats/queries.ts'
import type { ChildKind, JobState, StoredJob } from '../formats/records.ts'
import { attachmentPrefix } from './attachments.ts'
import { lengthOfJob } from './job-memory.ts'
import type { State } from './state.ts'
import { listPrefix, positionOf } from './store.ts'
import { endOf, keyOf } from './tables.ts'

/** A list as a range of a table. All its keys begin with `prefix`. */
interface List {
  readonly table: VersionedMap<string>
  readonly prefix: string
  readonly from: string
  readonly to: string
  /** Gives the value that clients see, if that is not the stored one. */
  readonly resolve?: (key: string, value: string) => string
}

/** Registers the queries. Each reads at most a page. */
export function registerQueries(executor: Executor, state: State): void {
  const { store, deduplications, schedulers, metrics } = state
  // Logged time stands still in an idle cluster. Add the wall time since the last entry, so that locks and limits still expire.
  const timeOf = ({ time, timeOfDay }: Commit<unknown>): number =>
    time + Math.max(0, Math.floor(timeOfDay - executor.context.timeOfDayAt(time)))
  const answer = <Input, Result>(type: CallType<Input, Result>, read: (input: Input & Address, time: number) => Result): void =>
    executor.register(type, (commit) => read(commit.operation.input, timeOf(commit)) as never)

  answer(queries.GetJobs, ({ queue, ids }) => jobs(state, queue, ids))
  answer(queries.GetState, ({ queue, id }) => store.job(queue, id)?.state)
  answer(queries.GetStatus, ({ queue }, time) => status(state, queue, time))
  answer(queries.Count, ({ queue, id, selections }) => selections.map((selection) => count(state, queue, id, selection)))
  answer(queries.GetRange, (range) => page(listOf(state, range.queue, range.id, range.list), range))
  answer(queries.GetStalled, ({ queue, cursor }, time) => stalled(state, queue, cursor, time))
  answer(queries.GetDeduplication, ({ queue, id }, time) => deduplications.get(keyOf(queue, id), time)?.jobId)
  answer(queries.GetScheduler, ({ queue, id }) => schedulers.get(queue, id))
  answer(queries.GetMetrics, (input) => metrics.get(input.queue, input.state))
  answer(queries.GetEvents, ({ queue, from }) => ({ ...store.streams.page(store.read(queue), from), latest: store.latest }))
}

function jobs({ store }: State, queue: string, ids: readonly string[]): (StoredJob | undefined)[] {
  const found: (StoredJob | undefined)[] = []
  let length = 0
  for (const id of ids) {
    const job = store.job(queue, id)
    length += job === undefined ? 0 : lengthOfJob(job)
    if (length > limits.pageLength && found.length > 0) break
    found.push(job)
  }
  return found
}

function status({ store, removals }: State, name: string, time: number): QueueStatus {
  const queue = store.read(name)
  const limiterTtl = queue.limiterTtl(time)
  return {
    meta: queue.meta,
    isPaused: queue.record.isPaused,
    isMaxed: queue.isMaxed,
    readyAt: queue.record.readyAt,
    limiterCount: limiterTtl === 0 ? 0 : queue.record.limiterCount,
    limiterTtl,
    isRemoving: removals.hasTasks,
  }
}

function stalled({ store }: State, queue: string, cursor: string, time: number): StalledPage {
  const ids: string[] = []
  let visited = 0
  for (const job of store.inState(queue, 'active', cursor)) {
    if (!store.isLocked(job, time)) ids.push(job.id)
    if (++visited === limits.page) return { ids, cursor: positionOf(job) }
  }
  return { ids, cursor: undefined }
}

function listOf(state: State, queue: string, id: string, name: ListName): List | undefined {
  const { store, schedulers, clients, attachments, flows } = state
  const whole = (table: VersionedMap<string>, prefix: string): List => ({ table, prefix, from: prefix, to: endOf(prefix) })
  if (name === 'schedulers') return whole(schedulers.byDate, keyOf(queue, ''))
  if (name === 'clients') return whole(clients.names, keyOf(queue, ''))
  if (name !== 'log' && !name.endsWith(' children')) return whole(store.lists, listPrefix(queue, name as JobState))
  const job = store.job(queue, id)
  if (job === undefined) return undefined
  const list = whole(attachments.table, attachmentPrefix(job, name.split(' ')[0] as ChildKind | 'log'))
  if (name === 'processed children') return { ...list, resolve: (key, value) => flows.resultOf(key, value) }
  return name === 'log' ? { ...list, from: list.prefix + numberKey(job.logStart) } : list
}

function count(state: State, queue: string, id: string, { list: name, scores }: Selection): number {
  const list = listOf(state, queue, id, name)
  if (list === undefined) return 0
  const { table, prefix, from, to } = list
  return scores
    ? table.countBetween(prefix + numberKey(scores.from), prefix + numberKey(scores.to))
    : table.countBetween(from, to)
}

function page(list: List | undefined, { start, end, isAscending, after }: Range): Page {
  if (list === undefined) return { entries: [], left: 0, total: 0 }
  const { table, prefix } = list
  const from = after !== undefined && isAscending ? `${prefix}${after}\0` : list.from
  const to = after !== undefined && !isAscending ? prefix + after : list.to
  const total = table.countBetween(from, to)
  const first = start < 0 ? Math.max(0, total + start) : start
  const wanted = Math.min(end < 0 ? total + end : end, total - 1) - first + 1
  const entries: Entry[] = []
  if (wanted <= 0) return { entries, left: 0, total }
  const firstKey = table.keyAt(table.countBetween('', from) + (isAscending ? first : total - 1 - first))!
  let length = 0
  for (const [key, stored] of isAscending ? table.entries(firstKey) : table.entriesBefore(`${firstKey}\0`)) {
    const value = list.resolve?.(key, stored) ?? stored
    entries.push({ key: key.slice(prefix.length), value })
    length += key.length + value.length
    if (entries.length === Math.min(wanted, limits.page) || length >= limits.pageLength) break
  }
  return { entries, left: wanted - entries.length, total }
}
