import { randomInt } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { type CopycatClient, DistributedJobQueue, DistributedLock, DistributedMap, type LockHandle } from '@copycat/all'
import type { Journal } from './journal.ts'

/** Accounts of a bank, as in `checker/models.go`. */
const accounts = [0, 1, 2, 3]

/** A failed attempt is repeated soon and often enough, so that every job is done at the end of the run. */
const jobOptions = { attempts: 1_000, backoff: { delay: 100, factor: 1 } }

/** For the calls with which a client starts. They are in no history, and must succeed. */
const patient = { timeout: 30_000 }

interface Resources {
  /** Holds the keys of the workload `map`, the accounts, and how often each job took effect. A missing key counts as 0. */
  readonly map: DistributedMap<string, number>
  readonly lock: DistributedLock
  readonly jobs: DistributedJobQueue<string, void>
}

/** What a client does, through the public API. Each call goes into the journal. A read returns undefined if it has failed. */
export class Calls {
  private readonly client: CopycatClient
  private readonly journal: Journal
  private readonly resources: Resources

  private constructor(client: CopycatClient, journal: Journal, resources: Resources) {
    this.client = client
    this.journal = journal
    this.resources = resources
  }

  static async open(client: CopycatClient, journal: Journal): Promise<Calls> {
    return new Calls(client, journal, {
      map: await client.create('/map', DistributedMap<string, number>, patient),
      lock: await client.create('/lock', DistributedLock, patient),
      jobs: await client.create('/jobs', DistributedJobQueue<string, void>, patient),
    })
  }

  async get(key: string): Promise<number | undefined> {
    const values = await this.journal.record('map', { Key: key, Op: 'get', Args: [] }, async () => [
      (await this.resources.map.get(key)) ?? 0,
    ])
    return values?.[0]
  }

  async put(key: string): Promise<void> {
    const value = freshValue()
    await this.journal.record('map', { Key: key, Op: 'put', Args: [value] }, async () => {
      await this.resources.map.set(key, value)
      return []
    })
  }

  /** Reads a key, and replaces its value unless another client was faster. */
  async replace(key: string): Promise<void> {
    const expected = await this.get(key)
    const value = freshValue()
    if (expected === undefined || expected === 0) return

    await this.journal.record('map', { Key: key, Op: 'compareAndSet', Args: [expected, value] }, async () => [
      Number(await this.resources.map.compareAndSet(key, expected, value)),
    ])
  }

  /** Moves money between two accounts in a transaction. Its answer is the two balances that it found. */
  async transfer(bank: string): Promise<void> {
    const from = randomInt(accounts.length)
    const to = (from + randomInt(1, accounts.length)) % accounts.length
    const amount = randomInt(1, 1_000_000)
    await this.journal.record('transactions', { Key: bank, Op: 'transfer', Args: [from, to, amount] }, () =>
      this.client.transaction(async (t) => {
        const view = t.on(this.resources.map)
        const found = [(await view.get(`${bank}/${from}`)) ?? 0, (await view.get(`${bank}/${to}`)) ?? 0] as const
        view.set(`${bank}/${from}`, found[0] - amount)
        view.set(`${bank}/${to}`, found[1] + amount)
        return found
      }),
    )
  }

  /** Reads all accounts in a transaction, one after the other. */
  audit(bank: string): Promise<readonly number[] | undefined> {
    return this.journal.record('transactions', { Key: bank, Op: 'audit', Args: [] }, () =>
      this.client.transaction(async (t) => {
        const balances: number[] = []
        for (const account of accounts) balances.push((await t.on(this.resources.map).get(`${bank}/${account}`)) ?? 0)
        return balances
      }),
    )
  }

  /** Takes the lock, and reads its token a few times, as a holder does before each write. That throws if the lock may be lost. */
  async hold(): Promise<void> {
    let hold: LockHandle | undefined
    let isHeld = await this.journal.record('lock', { Key: 'lock', Op: 'acquire', Args: [] }, async () => {
      hold = await this.resources.lock.lock({ timeout: 10_000 })
      return [hold.token]
    })
    for (let use = 0; use < 3 && isHeld !== undefined; use++) {
      await delay(20)
      isHeld = await this.journal.record('lock', { Key: 'lock', Op: 'use', Args: [] }, () => [hold!.token])
    }

    // After an error the client goes on releasing by itself.
    await hold?.release().catch(() => {})
  }

  async addJob(): Promise<void> {
    const job = `job ${freshValue()}`
    await this.journal.record('jobs', { Key: job, Op: 'add', Args: [] }, async () => {
      await this.resources.jobs.add(job, jobOptions)
      return []
    })
  }

  /** Starts a worker. It counts the effect of a job in the transaction that finishes the job. */
  async work(): Promise<void> {
    const { map, jobs } = this.resources
    await jobs.work(
      async (job) => {
        // Long enough that a fault finds some jobs active.
        await delay(100)
        const answer = await this.journal.record('jobs', { Key: job.data, Op: 'finish', Args: [] }, () =>
          this.client.transaction(async (t) => {
            t.on(map).set(job.data, ((await t.on(map).get(job.data)) ?? 0) + 1)
            t.on(jobs).complete(job)
            return []
          }),
        )
        if (answer === undefined) throw new Error('the job may not be finished')
      },
      { concurrency: 16, lockDuration: this.client.session.timeout, ...patient },
    )
  }

  /** Jobs that have not ended. */
  async openJobs(): Promise<number> {
    const { waiting, delayed, retrying, active } = await this.resources.jobs.counts()
    return waiting + delayed + retrying + active
  }

  /** Reads how often a job took effect. Call it only when no job is open. */
  effects(job: string): Promise<readonly number[] | undefined> {
    return this.journal.record('jobs', { Key: job, Op: 'effects', Args: [] }, async () => [
      (await this.resources.map.get(job)) ?? 0,
    ])
  }
}

/** A number that no other call uses, almost certainly. So each answer shows which write it has seen. */
function freshValue(): number {
  return randomInt(1, 2 ** 48)
}
