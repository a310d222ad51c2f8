import { EventEmitter } from 'node:events'
import { numberAt, numberKeyLength } from '@copycat/core/kit'
import type { DependenciesOpts, IQueueBackend, JobJson, JobState, JobType } from 'bullmq'
import { limits } from '../formats/fields.ts'
import * as queries from '../formats/queries.ts'
import { type ChildKind, childKinds, jobStates, jsonOf, type JobState as StoredState } from '../formats/records.ts'
import { jobJsonOf, parsed, textOf, unlessEmpty } from './job-json.ts'
import { type QueueConnection, type RangeOptions, whole } from './queue-connection.ts'

type Result<Method extends 'getDependencies' | 'paginate'> = Awaited<ReturnType<IQueueBackend[Method]>>

/** BullMQ's default size of a page of children. */
const defaultPageSize = 20

const cursorNames = {
  unprocessed: 'nextUnprocessedCursor',
  processed: 'nextProcessedCursor',
  ignored: 'nextIgnoredCursor',
  failed: 'nextFailedCursor',
} as const

/** The methods of BullMQ's `IQueueBackend` that only read. That interface documents them. */
export abstract class BackendGetters extends EventEmitter {
  protected readonly connection: QueueConnection

  constructor(connection: QueueConnection) {
    super()
    this.connection = connection
  }

  get qualifiedName(): string {
    return this.connection.queue
  }

  toKey(type: string): string {
    return `${this.qualifiedName}:${type}`
  }

  async getJobData(jobId: string): Promise<JobJson | undefined> {
    const job = await this.connection.job(textOf(jobId))
    return job && jobJsonOf(job)
  }

  async getState(jobId: string): Promise<JobState | 'unknown'> {
    return (await this.connection.send(queries.GetState, { id: textOf(jobId) })) ?? 'unknown'
  }

  async isJobInState(state: string, jobId: string): Promise<boolean> {
    if (stateOf(state) === undefined && state !== 'paused') throw new Error(`Unknown job state: ${state}`)
    return (await this.getState(jobId)) === stateOf(state)
  }

  async isFinished(jobId: string, withValue: boolean = false): Promise<number | [number, string]> {
    const job = await this.connection.job(textOf(jobId))
    let answer: [number, string] = [0, '']
    if (job === undefined) answer = [-1, `Missing key for job ${this.toKey(jobId)}. isFinished`]
    else if (job.state === 'completed') answer = [1, jsonOf(job.returnValue)]
    else if (job.state === 'failed') answer = [2, job.failedReason]
    return withValue ? answer : answer[0]
  }

  async getJobLogs(jobId: string, start: number, end: number, asc: boolean): Promise<{ logs: string[]; count: number }> {
    const { entries, total } = await this.connection.range('log', { id: textOf(jobId), start, end, isAscending: asc })
    return { logs: entries.map(({ value }) => value), count: total }
  }

  async getDeduplicationJobId(id: string): Promise<string | null> {
    return (await this.connection.send(queries.GetDeduplication, { id: textOf(id) })) ?? null
  }

  async getCounts(types: JobType[], delayedBefore?: number): Promise<number[]> {
    const lists = types.map(listOf)
    const dates = delayedBefore === undefined ? undefined : { from: 0, to: whole(delayedBefore) }
    const selections = lists.flatMap((list) =>
      list === undefined ? [] : [{ list, scores: list === 'delayed' ? dates : undefined }],
    )
    const counts = await this.count(selections)
    return lists.map((list) => (list === undefined ? 0 : counts.shift()!))
  }

  getCountsPerPriority(priorities: number[]): Promise<number[]> {
    const selectionOf = (priority: number): queries.Selection => ({
      list: priority === 0 ? 'waiting' : 'prioritized',
      scores: { from: priority, to: whole(priority + 1) },
    })
    return this.count(priorities.map(whole).map(selectionOf))
  }

  async getRanges(types: JobType[], start: number = 0, end: number = 1, asc: boolean = false): Promise<[string][]> {
    const read = async (type: JobType): Promise<string[]> => {
      const list = listOf(type)
      if (list === undefined) return []
      const ids = (await this.connection.range(list, { start, end, isAscending: asc })).entries.map(({ value }) => value)
      // For ascending order, BullMQ itself reverses the waiting and active lists, as it must for Redis. So reverse them here too.
      return asc && (list === 'waiting' || list === 'active') ? ids.reverse() : ids
    }
    return (await Promise.all(types.map(read))) as [string][]
  }

  getDependencyCounts(jobId: string, kinds: string[]): Promise<number[]> {
    const childrenOf = (kind: string): queries.ListName => `${childKinds.find((known) => known === kind) ?? 'failed'} children`
    return this.count(
      kinds.map((kind) => ({ list: childrenOf(kind), scores: undefined })),
      textOf(jobId),
    )
  }

  /** A cursor is the number of children before the page, and 0 after the last page. */
  async getDependencies(jobId: string, options: DependenciesOpts = {}): Promise<Result<'getDependencies'>> {
    const isPaged = childKinds.some((kind) => options[kind] !== undefined)
    const result: Result<'getDependencies'> = {}
    const read = async (kind: ChildKind): Promise<void> => {
      const { cursor = 0, count = defaultPageSize } = options[kind] ?? {}
      const { children, total } = await this.children(jobId, kind, isPaged ? { start: cursor, end: cursor + count - 1 } : {})
      if (kind === 'processed') result[kind] = Object.fromEntries(children.map(({ key, value }) => [key, parsed(value)]))
      else if (kind === 'ignored') result[kind] = Object.fromEntries(children.map(({ key, value }) => [key, value]))
      else result[kind] = children.map(({ key }) => key)
      if (isPaged) result[cursorNames[kind]] = cursor + count < total ? cursor + count : 0
    }
    await Promise.all(childKinds.filter((kind) => !isPaged || options[kind] !== undefined).map(read))
    return result
  }

  async getProcessedChildrenValues(jobId: string): Promise<Record<string, string>> {
    return Object.fromEntries((await this.children(jobId, 'processed')).children.map(({ key, value }) => [key, value]))
  }

  async getIgnoredChildrenFailures(jobId: string): Promise<Record<string, string>> {
    return Object.fromEntries((await this.children(jobId, 'ignored')).children.map(({ key, value }) => [key, value]))
  }

  /** @param key only the keys that `Queue.getDependencies` passes are supported. Copycat has no general Redis sets or hashes. */
  async paginate(key: string, options: { start: number; end: number; fetchJobs?: boolean }): Promise<Result<'paginate'>> {
    const match = key.startsWith(this.toKey(''))
      ? /^(.*):(processed|dependencies)$/s.exec(key.slice(this.toKey('').length))
      : null
    if (match === null) throw new Error(`Copycat can only paginate a job's children, not ${key}`)
    const isProcessed = match[2] === 'processed'
    const { children, total } = await this.children(match[1]!, isProcessed ? 'processed' : 'unprocessed', options)
    const items = children.map((child) => (isProcessed ? { id: child.key, v: parsed(child.value) } : { id: child.key }))
    const jobs: JobJson[] = []
    for (const { queue, id } of options.fetchJobs ? children : []) {
      const [job] = await this.connection.send(queries.GetJobs, { ids: [id], queue })
      if (job !== undefined) jobs.push(jobJsonOf(job))
    }
    return { cursor: '0', items, total, jobs }
  }

  async getJobSchedulerData(id: string): Promise<Record<string, string>> {
    return (await this.scheduler(id))?.fields ?? {}
  }

  async getJobScheduler(id: string): Promise<[string[] | null, string | null]> {
    const found = await this.scheduler(id)
    return found === undefined ? [null, null] : [Object.entries(found.fields).flat(), String(found.next)]
  }

  async isJobScheduler(id: string): Promise<boolean> {
    return (await this.scheduler(id)) !== undefined
  }

  async getJobSchedulersRange(start: number, end: number, asc: boolean): Promise<string[]> {
    const { entries } = await this.connection.range('schedulers', { start, end, isAscending: asc })
    return entries.flatMap(({ key, value }) => [value, String(numberAt(key, 0))])
  }

  async getJobSchedulersCount(): Promise<number> {
    return (await this.getCounts(['repeat']))[0]!
  }

  async isMaxed(): Promise<boolean> {
    return (await this.status()).isMaxed
  }

  /** @returns milliseconds left of the rate limit; -2, like Redis for a missing key, if there is no limit and no open window. */
  async getRateLimitTtl(maxJobs?: number): Promise<number> {
    const { meta, limiterCount, limiterTtl } = await this.status()
    const max = unlessEmpty(maxJobs) ?? Number(meta.find(({ name }) => name === 'max')?.value)
    if (Number.isNaN(max)) return unlessEmpty(limiterTtl) ?? -2
    return limiterCount >= Math.min(max, limits.number) ? limiterTtl : 0
  }

  async getQueueMeta(): Promise<Record<string, string>> {
    const { meta, isPaused } = await this.status()
    return { ...Object.fromEntries(meta.map(({ name, value }) => [name, value])), ...(isPaused ? { paused: '1' } : {}) }
  }

  async getQueueMetaFields(names: string[]): Promise<(string | null)[]> {
    const meta = new Map(Object.entries(await this.getQueueMeta()))
    return names.map((name) => meta.get(name) ?? null)
  }

  async getQueueMetaField(name: string): Promise<string | null> {
    return (await this.getQueueMetaFields([name]))[0]!
  }

  async hasQueueMetaField(name: string): Promise<boolean> {
    return (await this.getQueueMetaField(name)) !== null
  }

  async getMetrics(state: 'completed' | 'failed', start: number = 0, end: number = -1): Promise<[string[], string[], number]> {
    const metrics = await this.connection.send(queries.GetMetrics, { state })
    if (metrics === undefined) return [[], [], 0]
    const points = metrics.points
      .replace(/-(\d+),/g, (_, minutes: string) => '0,'.repeat(Number(minutes)))
      .split(',')
      .slice(0, -1)
    const counts = [metrics.count, metrics.previousDate, metrics.previousCount].map(String)
    return [counts, points.slice(start, end === -1 ? undefined : end + 1), points.length]
  }

  /**
   * The workers and `QueueEvents` of this queue in all processes, formatted like Redis's `CLIENT LIST`. `id` is the session id.
   * Servers do not record network addresses, so `addr` names the session too: Bull Board hides a worker that has none.
   */
  async getClientList(): Promise<string[]> {
    const { entries } = await this.connection.range('clients')
    const now = this.connection.environment.now()
    const lines = entries.map(({ key, value }) => {
      const [session, age] = [numberAt(key, 0), whole((now - numberAt(value, 0)) / 1_000)]
      return `id=${session} addr=session-${session} age=${age} name=${value.slice(numberKeyLength).replace(/\s/g, '_')}`
    })
    return [lines.join('\n')]
  }

  protected status(): Promise<queries.QueueStatus> {
    return this.connection.send(queries.GetStatus, {})
  }

  private async count(selections: readonly queries.Selection[], id: string = ''): Promise<number[]> {
    const counts: number[] = []
    for (const page of pagesOf(selections)) counts.push(...(await this.connection.send(queries.Count, { id, selections: page })))
    return counts
  }

  private async children(
    jobId: string,
    kind: ChildKind,
    range: RangeOptions = {},
  ): Promise<{ children: Child[]; total: number }> {
    const { entries, total } = await this.connection.range(`${kind} children`, { ...range, id: textOf(jobId) })
    const children = entries.map(({ key, value }) => {
      const [queue = '', id = ''] = key.split('\0')
      return { queue, id, key: `${queue}:${id}`, value: kind === 'processed' ? jsonOf(value) : value }
    })
    return { children, total }
  }

  /** Reads a job scheduler, and converts it to the Redis hash fields that BullMQ expects to parse. */
  private async scheduler(id: string): Promise<{ fields: Record<string, string>; next: number } | undefined> {
    const scheduler = await this.connection.send(queries.GetScheduler, { id: textOf(id) })
    if (scheduler === undefined) return undefined
    const { name, data, template, repeat, offset, iterationCount, next } = scheduler
    const fields = { ...(parsed(repeat) as object), name, offset, ic: iterationCount }
    const texts = Object.entries({ data, opts: template }).filter(([, json]) => json !== '{}')
    return { fields: Object.fromEntries([...Object.entries(fields), ...texts].map(([key, value]) => [key, String(value)])), next }
  }
}

interface Child {
  readonly queue: string
  readonly id: string
  /** The child's job key in BullMQ's format: `prefix:queue:id`. */
  readonly key: string
  readonly value: string
}

/** Undefined for `paused`: since BullMQ 6, the jobs of a paused queue are `waiting`. */
export function stateOf(type: string): StoredState | undefined {
  return type === 'wait' ? 'waiting' : jobStates.find((state) => state === type)
}

function listOf(type: JobType): queries.ListName | undefined {
  return type === 'repeat' ? 'schedulers' : stateOf(type)
}

/** Splits a list into pages that are small enough for one operation. */
export function* pagesOf<T>(items: readonly T[]): Generator<T[], void, undefined> {
  for (let start = 0; start < items.length; start += limits.page) yield items.slice(start, start + limits.page)
}
