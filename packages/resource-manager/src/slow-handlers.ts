import { latin1FromBytes } from '@copycat/buffer/internal'
import { type FireTimer, HandlerTimeoutError, noTimeLimit, type TimeLimit } from '@copycat/defined-state'
import type { Part } from '@copycat/core/internal'
import type { CommandId, StateMachineHost } from '@copycat/state-machine/runtime'
import { hashBytes } from '@copycat/state-machine'
import { backoffDelay } from '@copycat/utils/flow'
import type { ManagedResource } from './table/managed-resource.ts'

/** After an overrun, a handler waits this many times as long as it ran, so that the cluster is available most of the time. */
const pauseFactor = 30

/** The first wait is at most this many milliseconds, because the process may only have been paused. */
const maxFirstPause = 60_000

/** Later waits double up to this many milliseconds, or up to what `pauseFactor` demands if that is more. */
const maxPause = 300_000

/** The share of the time limit that a slice of a migration aims to take, so that heartbeats stay on time. */
const sliceShare = 0.05

/** The most entries in each table of {@link SlowHandlers}. */
const maxRemembered = 1_024

/** A command, query, transaction or timer. All its handlers share one time limit, and so do all its migrations. */
export class TimedRequest {
  /** Recognizes the request when it comes again after an election. A query has none. */
  readonly id: CommandId | FireTimer | undefined
  /** Returns the same for all requests with the same input. */
  readonly fingerprint: (traceContext: string) => string | number
  /** Differs for each call, so it is no part of the input. */
  traceContext = ''
  handlerMillis = 0
  migrationMillis = 0
  handlerCount = 0

  constructor(id: CommandId | FireTimer | undefined, fingerprint: TimedRequest['fingerprint']) {
    this.id = id
    this.fingerprint = fingerprint
  }
}

/** The request in these bytes. They are hashed only if a handler has been slow. */
export function createTimedRequest(bytes: Uint8Array, { start, end }: Part, id?: CommandId): TimedRequest {
  let known: { readonly traceContext: string; readonly hash: number } | undefined
  return new TimedRequest(id, (traceContext) => {
    if (known?.traceContext !== traceContext)
      known = { traceContext, hash: hashWithout(traceContext, bytes.subarray(start, end)) }
    return known.hash
  })
}

function hashWithout(text: string, bytes: Uint8Array): number {
  if (text === '') return hashBytes(bytes)
  return hashBytes(new TextEncoder().encode(latin1FromBytes(bytes).replaceAll(text, '')))
}

/** One run of an application's code. */
interface Run {
  readonly request: TimedRequest
  readonly resource: ManagedResource
  readonly name: string
  readonly isMigration: boolean
}

/** A circuit breaker, which counts consecutive runs that were long enough to cause an election. */
interface Breaker {
  readonly count: number
  readonly lastCall: string
  /** The monotonic time until which runs are rejected. */
  readonly openUntil: number
}

/**
 * Enforces the time limit of handlers, and remembers those that have exceeded it. A leader that could not interrupt a handler has
 * usually been deposed before it can log the failure, so this memory outlives its term. design/defined-resources.md explains the
 * rules.
 */
export class SlowHandlers {
  private readonly host: () => StateMachineHost | undefined
  private readonly overruns = new Map<string | FireTimer, { readonly handler: string; readonly error: HandlerTimeoutError }>()
  /** One for each slow handler, and one for each input with which it was slow. */
  private readonly breakers = new Map<string, Breaker>()

  constructor(host: () => StateMachineHost | undefined) {
    this.host = host
  }

  /** The time limit for what a request does in one resource. */
  createLimit(request: TimedRequest, resource: ManagedResource): TimeLimit {
    const clock = this.host()?.handlerClock
    if (clock === undefined) return noTimeLimit

    const limit = clock.electionTimeout
    let deadline = Infinity
    const check = (): void => {
      if (clock.monotonic() > deadline) throw new RangeError('the handler has exceeded its time limit')
    }

    return {
      check,
      ignoreTrace: (traceContext) => void (request.traceContext ||= traceContext),
      isSliceOver: () => clock.monotonic() > deadline - limit + limit * sliceShare,
      returned() {
        check()
        deadline = Infinity
      },
      run: (name, code, isMigration = false) => {
        const run = { request, resource, name, isMigration }
        const spent = isMigration ? 'migrationMillis' : 'handlerMillis'
        const start = clock.monotonic()
        if (!isMigration) request.handlerCount += 1
        this.admit(run, start)

        deadline = start + limit - request[spent]
        try {
          return code()
        } finally {
          const now = clock.monotonic()
          const millis = now - start
          request[spent] += millis

          // The last of many fast handlers in a transaction is not to blame, nor is one that was only slow to store. But any
          // call can start a migration again, so that needs a breaker in case its outcome is lost.
          if (millis > limit && (now > deadline || isMigration)) {
            this.countBlocking(run, millis, now)
          } else if (this.breakers.size > 0) {
            for (const key of [handlerOf(run), callOf(run)]) this.breakers.delete(key)
          }

          if (request[spent] > limit || now > deadline) this.handleOverrun(run, request[spent], limit, now > deadline)
        }
      },
    }
  }

  /** @throws {HandlerTimeoutError} if the code must not run now. */
  private admit(run: Run, now: number): void {
    if (this.overruns.size + this.breakers.size === 0) return

    const { id } = run.request
    const overrun = id && this.overruns.get(keyOf(id))
    if (overrun?.handler === handlerOf(run)) throw overrun.error

    if (this.breakers.size === 0) return
    const openUntil = [handlerOf(run), callOf(run)].map((key) => this.breakers.get(key)?.openUntil ?? now)
    const left = Math.max(...openUntil) - now
    if (left <= 0) return

    const message =
      `${handlerOf(run)} was not run, because it has been blocking this member. `
      + `Try again in ${Math.ceil(left / 1_000)} s, and make the handler faster`
    // Timers that have not failed themselves come back first, so that slow ones cannot starve them.
    throw new HandlerTimeoutError(message, left + 1_000 * attemptsOf(run), false)
  }

  private countBlocking(run: Run, millis: number, now: number): void {
    const handler = handlerOf(run)
    const call = callOf(run)
    const count = (key: string, tolerated: number): void => {
      const before = this.breakers.get(key)?.count ?? 0
      const openUntil = before < tolerated ? now : now + pauseAfter(millis, before - tolerated)
      remember(this.breakers, key, { count: before + 1, lastCall: call, openUntil })
    }

    // A single overrun may be a paused process, and must not fail other calls. But those would wait for a migration anyway.
    count(call, run.isMigration ? 0 : 1)
    // One slow input says nothing about the others, however often it comes.
    if (this.breakers.get(handler)?.lastCall !== call) count(handler, 1)
  }

  /** Remembers an overrun even if the run has succeeded, because its outcome may be lost in an election. */
  private handleOverrun(run: Run, millis: number, limit: number, hasFailed: boolean): void {
    const { request, resource } = run
    const advice = run.isMigration ? 'make it faster, or convert large tables with { table, row }' : 'do less work in each call'
    const message =
      `${handlerOf(run)} exceeded its time limit of ${limit} ms (it took ${Math.ceil(millis)} ms), so it had no effect. `
      + `Unless the process was paused, ${advice}`
    const error = new HandlerTimeoutError(message, pauseAfter(millis, attemptsOf(run)), true)
    if (request.id !== undefined) remember(this.overruns, keyOf(request.id), { handler: handlerOf(run), error })

    if (!hasFailed) return
    this.host()?.warn?.(`'${resource.path}': ${message}`)
    throw error
  }
}

function pauseAfter(millis: number, earlierFailures: number): number {
  const pause = pauseFactor * millis
  return backoffDelay(earlierFailures, Math.min(pause, maxFirstPause), Math.max(pause, maxPause))
}

function handlerOf({ name, resource }: Run): string {
  return `${name} of ${resource.type.type}`
}

function callOf({ name, resource, request, isMigration }: Run): string {
  return `${resource.id} ${name} ${isMigration ? '' : `${request.handlerCount} ${request.fingerprint(request.traceContext)}`}`
}

/** A timer is a new object each time it comes due. */
function keyOf(id: CommandId | FireTimer): string | FireTimer {
  return 'sequence' in id ? `${id.session} ${id.sequence}` : id
}

function attemptsOf({ request: { id } }: Run): number {
  return id !== undefined && 'attempts' in id ? id.attempts : 0
}

function remember<K, V>(table: Map<K, V>, key: K, value: V): void {
  table.delete(key)
  table.set(key, value)
  if (table.size > maxRemembered) table.delete(table.keys().next().value!)
}
