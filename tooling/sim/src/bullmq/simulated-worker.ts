import type { CopycatBackend } from '@copycat/bullmq/test/white-box'
import type { Transaction } from '@copycat/core'
import type { DistributedMap } from '@copycat/resources-collections'
import { type Actor, type Calls, deadline } from '../resources/calls.ts'
import type { BullMQOracle } from './bullmq-oracle.ts'

/** Milliseconds for which a worker has a job. */
export const lockDuration = 1_000

/** Jobs that a worker runs at a time. */
export const concurrency = 3

/** Seconds for which an idle worker waits. It is longer than a run, so a lost wake-up leaves jobs behind. */
const blockTimeout = 600

/** What the backend says of a job. */
interface Job {
  readonly id: string
  readonly name: string
  /** The number of its children. */
  readonly data: string
  readonly opts: object
  readonly attemptsStarted: number
}

/** The backend's error for a command that a job's state or lock forbids. */
export class RefusalError extends Error {}

/** What the workers of a client share. */
export interface Workplace {
  readonly actor: Actor
  readonly calls: Calls
  readonly oracle: BullMQOracle
  readonly receipts: DistributedMap<string, true>
}

/** Calls the backend as BullMQ's `Worker` does, which itself needs real timers. Some of its attempts outlast their locks. */
export class SimulatedWorker {
  private readonly backend: CopycatBackend
  private readonly place: Workplace
  private readonly running = new Set<Promise<unknown>>()
  private tokens = 0

  constructor(backend: CopycatBackend, place: Workplace) {
    this.backend = backend
    this.place = place
  }

  /** Fills the free slots one call after the other, and then starts the jobs. */
  async run(): Promise<void> {
    const { backend, running } = this
    const { random } = this.place.actor

    // The backend fetches ahead only for tokens that begin with something like a UUID.
    const id = String(random.integer(2 ** 30)).padEnd(36, '-')
    void this.recoverStalled()

    while (backend.closing === undefined) {
      const fetched: [job: Job, token: string][] = []
      let isDrained = false

      // Sometimes it stops early, like a worker that is paused, so that the backend must give back what it has fetched ahead.
      const free = random.chance(1, 5) ? 1 : concurrency - running.size
      while (fetched.length < free && !isDrained && backend.closing === undefined) {
        const token = `${id}:${this.tokens++}`
        const next = await this.call('take', () => backend.moveToActive(token))
        isDrained = next?.[0] === null
        if (next !== undefined && !isDrained) fetched.push([next[0] as Job, token])
      }

      for (const [job, token] of fetched) {
        const slot: Promise<unknown> = this.work(job, token).finally(() => running.delete(slot))
        running.add(slot)
      }

      if (running.size === concurrency || (free === 1 && fetched.length === 1)) await Promise.race(running)
      else if (isDrained && backend.closing === undefined) await backend.waitForJob(blockTimeout)
    }
  }

  /** Runs a job, and the jobs that the reports bring. */
  private async work(first: Job, token: string): Promise<void> {
    for (let job: Job | null = first; job !== null;) job = ((await this.process(job, token))?.[0] ?? null) as Job | null
  }

  private async recoverStalled(): Promise<void> {
    while (this.backend.closing === undefined) {
      await this.call('recover', () => this.backend.moveStalledJobsToWait())
      await this.place.actor.world.sleep(lockDuration)
    }
  }

  /** @returns the answer with the next job, if there is one. */
  private async process(job: Job, token: string): Promise<unknown[] | undefined> {
    const { backend } = this
    const { actor, oracle, calls } = this.place
    const { random, world } = actor
    const counts =
      job.data === '0' ? undefined : await this.call('count', () => backend.getDependencyCounts(job.id, ['processed']))
    if (counts !== undefined) oracle.parentStarted(job.name, Number(job.data), counts[0]!)

    // After the faults, attempts are quick and succeed. Otherwise the audit would meet a backlog.
    const dice = world.now() > calls.options.faultMillis ? random.integer(10) : random.integer(20)
    if (dice === 10) await this.call('extend', () => backend.extendLock(job.id, token, 2 * lockDuration))
    await world.sleep(random.integer(dice >= 10 && dice < 15 ? 3 * lockDuration : 50))

    if (dice === 19) return undefined
    if (dice >= 17) return this.call('delay', () => backend.moveToDelayed(job.id, world.now(), 200, token, { fetchNext: true }))
    if (dice >= 15) return void (await this.call('retry', () => backend.retryJob(job.id, dice === 15, token)))
    if (random.chance(1, 2)) return void (await this.completeInTransaction(job, token))

    const moved = await this.call('complete', () =>
      backend.moveToCompleted(job as never, job.attemptsStarted, false, token, true),
    )
    if (moved !== undefined) oracle.completed(job.name, job.attemptsStarted, false)
    return moved?.result
  }

  private async completeInTransaction(job: Job, token: string): Promise<void> {
    const { actor, oracle, receipts } = this.place
    const body = (transaction: Transaction): true => {
      transaction.on(receipts).set(`${job.name}/${job.attemptsStarted}`, true)
      this.backend.completeIn(transaction, { ...job, token } as never, job.attemptsStarted)
      return true
    }

    if (await this.call('transaction', () => actor.resources.transaction(body, { timeout: deadline })))
      oracle.completed(job.name, job.attemptsStarted, true)
  }

  /** A worker may be refused at any time, because its lock may have ended. */
  private call<R>(what: string, run: () => Promise<R>): Promise<R | undefined> {
    const unlessRefused = (error: unknown): undefined => {
      if (!(error instanceof RefusalError)) throw error
    }
    return this.place.calls.attempt(what, this.place.actor, () => run().catch(unlessRefused), undefined, true)
  }
}
