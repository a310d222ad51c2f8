import type { Timer } from '@copycat/utils'
import { limits } from '../formats/fields.ts'
import { counterOf, tokenAfter } from '../formats/tokens.ts'
import type { Fetched } from '../formats/worker-commands.ts'
import type { Environment } from './host.ts'

/**
 * Milliseconds for which an answer waits for BullMQ to ask for it. BullMQ asks within the same turn of the event loop or not at
 * all, and meanwhile nobody renews the job's lock.
 */
const holdDuration = 10

/** What fetching ahead needs of its worker. */
export interface FetchAheadOwner {
  /** Number of jobs that BullMQ was given and has not reported. */
  running(): number
  /**
   * Makes draining wait.
   * @returns the function that ends the wait.
   */
  beginWork(): () => void
  /** Returns a job that BullMQ has never seen to the front of its queue. Never rejects. */
  giveBack(id: string, token: string): Promise<void>
}

/**
 * Fetches jobs for all free slots of a worker at once. BullMQ's main loop asks for one job after the other, and starts none until
 * its slots are full, which would take one commit for each slot. Its tokens are predictable, so the cluster can lock the further
 * jobs under the tokens of the next calls, and those calls are answered from here.
 */
export class FetchAhead {
  private readonly context: Environment['context']
  private readonly owner: FetchAheadOwner
  /** The answers to BullMQ's next calls, by token, in the order of the queue. */
  private readonly answers = new Map<string, Fetched>()
  /** The worker's concurrency as far as we can tell. BullMQ does not report it when `worker.concurrency` is set. */
  private concurrency: number
  /** The counter in the latest token of the main loop. */
  private counter = -1
  private hold: { readonly timer: Timer; readonly endWork: () => void } | undefined

  constructor(context: Environment['context'], concurrency: number, owner: FetchAheadOwner) {
    this.context = context
    this.concurrency = concurrency
    this.owner = owner
  }

  /** Whether BullMQ's next call would get a job without asking the cluster. */
  get hasJob(): boolean {
    return this.answers.values().next().value?.job !== undefined
  }

  /** How many jobs to ask for with this token. More than one only for a new token of the main loop, as more calls follow it. */
  countFor(token: string): number {
    const counter = counterOf(token)
    const running = this.owner.running()

    // The counter starts again when a paused worker resumes. Otherwise an old token means that a single slot wants another job.
    if (counter === undefined || (counter <= this.counter && running > 0)) return 1

    this.counter = counter
    this.concurrency = Math.max(this.concurrency, running + 1)
    return Math.min(this.concurrency - running, limits.page)
  }

  /** Keeps the answers for the calls that follow the one with `token`. */
  keep(token: string, answers: readonly Fetched[]): void {
    if (answers.length === 0) return
    this.release()

    let next = token
    for (const answer of answers) {
      next = tokenAfter(next)!
      this.answers.set(next, answer)
    }

    const timer = this.context.timer(this.context.monotonic() + holdDuration, () => this.expire())
    this.hold = { timer, endWork: this.owner.beginWork() }
  }

  /** Passes the answer for this token to `use`, if there is one. */
  take<Result>(token: string, use: (answer: Fetched) => Result): Result | undefined {
    const answer = this.answers.get(token)
    if (answer === undefined) return undefined

    this.answers.delete(token)
    this.counter = counterOf(token)!

    const result = use(answer)
    if (this.answers.size === 0) this.release()
    return result
  }

  /** Gives back the jobs that BullMQ has not asked for. */
  release(): void {
    const { hold } = this
    if (hold === undefined) return

    // Each job goes to the front of the queue, so the last one must go first.
    const calls = [...this.answers].reverse().flatMap(([token, { job }]) => (job ? [this.owner.giveBack(job.id, token)] : []))

    this.answers.clear()
    this.hold = undefined
    hold.timer.cancel()
    void Promise.all(calls).finally(hold.endWork)
  }

  private expire(): void {
    // BullMQ wanted fewer jobs than we thought. If it has only paused, its next calls raise the estimate again.
    if (this.hasJob) this.concurrency = this.owner.running()
    this.release()
  }
}
