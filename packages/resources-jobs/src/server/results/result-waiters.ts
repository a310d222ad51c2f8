import { countField, type NumberMap, recordField, RequestTable } from '@copycat/kit'
import { QuotaError } from '@copycat/protocol'
import type { ExecutorContext, Snapshottable } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { encodeBorrowed, limits } from '../../formats/fields.ts'
import { type JobEnd, jobEndField } from '../../formats/job-records.ts'
import { ended, largeResultEnd } from '../../formats/operations.ts'
import type { HeldResults } from './held-results.ts'
import { type HasTime, recordMap } from '../tables.ts'

interface Waiter {
  readonly session: SessionId
  readonly request: number
  /** The id of the awaited job. */
  readonly id: number
  /** Sequence number of the request. It shows whether the request came before or after a given end of the job. */
  readonly number: number
}

const waiterField = recordField<Waiter>({ session: countField, request: countField, id: countField, number: countField })

/** Estimated bytes of memory for a waiter, and for an outcome without the characters of its error and its output. */
const waiterBytes = 80
const endBytes = 148

/** The clients that wait for the ends of jobs. */
export class ResultWaiters {
  private readonly bySession = new RequestTable<Waiter>()
  /** The waiters, keyed by job id and sequence number. */
  private readonly byJob = recordMap(waiterField, () => waiterBytes)
  /**
   * Job outcomes not yet sent to all waiters, by job id and sequence number. Copied, because the job may be removed or retried.
   */
  private readonly unsent: NumberMap<JobEnd> = recordMap(jobEndField, bytesOfEnd)
  private readonly nextNumber: () => number
  private readonly held: HeldResults

  constructor(nextNumber: () => number, held: HeldResults) {
    this.held = held
    this.nextNumber = nextNumber
  }

  get parts(): Snapshottable[] {
    return [this.bySession, this.byJob, this.unsent]
  }

  sessions(): Iterable<SessionId> {
    return this.bySession.sessions()
  }

  has(session: SessionId): boolean {
    return this.bySession.countOf(session) > 0
  }

  /** @throws {QuotaError} if the session has too many pending requests. A read-only client must not be able to fill the state. */
  add(session: SessionId, request: number, id: number): void {
    if (this.bySession.has(session, request)) return
    if (this.bySession.countOf(session) >= limits.waiters)
      throw new QuotaError(`a session can wait for at most ${limits.waiters} results per queue`)

    const waiter = { session, request, id, number: this.nextNumber() }
    this.bySession.set(waiter)
    this.byJob.set(id, waiter, waiter.number)
  }

  remove(session: SessionId, request: number): void {
    const waiter = this.bySession.get(session, request)
    if (waiter !== undefined) this.delete(waiter)
  }

  private delete(waiter: Waiter): void {
    this.bySession.delete(waiter)
    this.byJob.delete(waiter.id, waiter.number)
    this.held.release(waiter.id, waiter.number)
  }

  /**
   * Answers a request at once, because its job has ended.
   * @throws {QuotaError} as {@link add}.
   */
  answer(session: SessionId, request: number, id: number, end: JobEnd, time: number): JobEnd {
    if (!isLarge(end)) return end

    this.add(session, request, id)
    return this.hold(this.bySession.get(session, request)!, end, time)
  }

  /** The waiter stays in `bySession`, so that its withdrawal or the end of its session releases the result. */
  private hold({ id, number }: Waiter, { output }: JobEnd, time: number): JobEnd {
    this.byJob.delete(id, number)
    this.held.hold(id, number, output, time)
    return largeResultEnd
  }

  /**
   * Removes the waiters of an ended session.
   * @returns false if the command's work budget ran out first.
   */
  removeAll(session: SessionId, hasTime: HasTime): boolean {
    for (const { request } of this.bySession.of(session)) {
      if (!hasTime()) return false
      this.remove(session, request)
    }
    return true
  }

  onJobEnded(id: number, { state, error, output }: JobEnd): void {
    if (this.byJob.ceiling(id)?.key === id) this.unsent.set(id, { state, error, output }, this.nextNumber())
  }

  /** Sends the outcomes of ended jobs to their waiters, while the command's work budget lasts. */
  notify({ sessions }: ExecutorContext, time: number, hasTime: HasTime): void {
    while (this.unsent.size > 0 && hasTime()) {
      const { key: id, subkey: number, value: end } = this.unsent.ceiling()!
      const waiter = this.byJob.ceiling(id)?.value

      // A waiter that registered after this outcome, when the job was being retried, waits for the job's next outcome.
      if (waiter?.id !== id || waiter.number > number) this.unsent.delete(id, number)
      else {
        const { session, request } = waiter
        const answer = isLarge(end) ? this.hold(waiter, end, time) : end
        if (answer === end) this.delete(waiter)
        sessions.get(session)?.publish(ended.of({ request, end: encodeBorrowed(jobEndField, answer) }))
      }
    }
  }
}

function isLarge({ output }: JobEnd): boolean {
  return output.length > limits.resultBytes
}

function bytesOfEnd({ error, output }: JobEnd): number {
  return endBytes + output.length + 2 * error.length
}
