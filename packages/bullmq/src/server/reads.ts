import { numberKey } from '@copycat/kit'
import type { Commit, Executor, VersionedMap } from '@copycat/state-machine'
import { type Address, type CallType, limits } from '../formats/fields.ts'
import * as queries from '../formats/queries.ts'
import type { Entry, ListName, Page, QueueStatus, Range, Selection, StalledPage } from '../formats/queries.ts'
import type { ChildKind, JobState, StoredJob } from '../formats/records.ts'
import { attachmentPrefix } from './attachments.ts'
import { lengthOfJob } from './store/job-memory.ts'
import { type JobList, placeOf, positionOf } from './store/job-table.ts'
import type { State } from './state.ts'
import { endOf, keyOf } from './store/tables.ts'

/** A sorted list that clients can read by rank. */
interface List {
  readonly size: number
  /** How many entries have a key below this one. */
  countBefore(key: string): number
  /** The entries from this rank on, towards the end or the start. It may run on past either. */
  entries(rank: number, isAscending: boolean): Iterable<Entry>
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
  const limiterTtl = queue.limiterTtl(time + store.limiterDowntime)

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

    visited += 1
    if (visited === limits.page) return { ids, cursor: positionOf(job) }
  }

  return { ids, cursor: undefined }
}

function listOf(state: State, queue: string, id: string, name: ListName): List | undefined {
  const { store, schedulers, clients, attachments, flows } = state
  if (name === 'schedulers') return tableList(schedulers.byDate, keyOf(queue, ''))
  if (name === 'clients') return tableList(clients.names, keyOf(queue, ''))

  if (name !== 'log' && !name.endsWith(' children')) {
    const jobs = store.jobs.list(queue, name as JobState)
    return jobs && jobList(jobs)
  }

  const job = store.job(queue, id)
  if (job === undefined) return undefined

  const prefix = attachmentPrefix(job, name.split(' ')[0] as ChildKind | 'log')
  if (name === 'processed children') return tableList(attachments.table, prefix, '', (key, value) => flows.resultOf(key, value))
  return tableList(attachments.table, prefix, name === 'log' ? numberKey(job.logStart) : '')
}

/** The ids of the jobs in a list, under their positions. */
function jobList(jobs: JobList): List {
  return {
    size: jobs.size,
    countBefore: (key) => jobs.countBefore(...placeOf(key)),
    *entries(rank, isAscending) {
      const { key, subkey } = jobs.at(rank)!
      for (const { value } of isAscending ? jobs.entries(key, subkey) : jobs.entriesBefore(key, subkey + 1))
        yield { key: positionOf(value), value: value.id }
    },
  }
}

/**
 * The entries of a table whose keys begin with `prefix`, from the key `prefix + start` on.
 * @param resolve gives the value that clients see, if that is not the stored one.
 */
function tableList(
  table: VersionedMap<string>,
  prefix: string,
  start: string = '',
  resolve?: (key: string, value: string) => string,
): List {
  const from = prefix + start

  return {
    size: table.countBetween(from, endOf(prefix)),
    countBefore: (key) => table.countBetween(from, prefix + key),
    *entries(rank, isAscending) {
      const first = table.keyAt(table.countBetween('', from) + rank)!
      for (const [key, value] of isAscending ? table.entries(first) : table.entriesBefore(`${first}\0`))
        yield { key: key.slice(prefix.length), value: resolve?.(key, value) ?? value }
    },
  }
}

function count(state: State, queue: string, id: string, { list: name, scores }: Selection): number {
  const list = listOf(state, queue, id, name)
  if (list === undefined) return 0
  return scores ? Math.max(0, list.countBefore(numberKey(scores.to)) - list.countBefore(numberKey(scores.from))) : list.size
}

function page(list: List | undefined, { start, end, isAscending, after }: Range): Page {
  if (list === undefined) return { entries: [], left: 0, total: 0 }

  const from = after !== undefined && isAscending ? list.countBefore(`${after}\0`) : 0
  const to = after !== undefined && !isAscending ? list.countBefore(after) : list.size
  const total = to - from
  const first = start < 0 ? Math.max(0, total + start) : start
  const wanted = Math.min(end < 0 ? total + end : end, total - 1) - first + 1

  const entries: Entry[] = []
  if (wanted <= 0) return { entries, left: 0, total }

  let length = 0
  for (const entry of list.entries(isAscending ? from + first : to - 1 - first, isAscending)) {
    entries.push(entry)
    length += entry.key.length + entry.value.length
    if (entries.length === Math.min(wanted, limits.page) || length >= limits.pageLength) break
  }

  return { entries, left: wanted - entries.length, total }
}
