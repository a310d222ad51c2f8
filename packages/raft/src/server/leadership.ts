import { type Caller, guarded } from '@copycat/client-service'
import type { RaftCore } from '@copycat/consensus'
import { NotLeaderError } from '@copycat/protocol'
import { retainBytes, type Respond } from '@copycat/transport'
import { assert } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'
import type { Feature, LeaderRequest } from '../base/feature.ts'
import { HeldRequests } from './held-requests.ts'

/**
 * Decides when a leader serves requests, and passes each to its feature. A leader serves from the moment at which the first entry
 * of its term is applied. Requests that come earlier, or while leadership is being transferred, wait here.
 */
export class Leadership {
  private readonly core: Pick<RaftCore, 'role'>
  private readonly features: () => readonly Feature[]
  private handlers: Feature['requests']
  private hasStarted = false
  private isPaused = false
  /** Whether a feature has yet to finish what it began when this leader started. */
  private isDelayed = false
  /** Requests that wait until this leader serves: for a few milliseconds, usually. */
  private readonly held = new HeldRequests()

  /** @param features returns the features. It is lazy, because some of them need this object to be constructed. */
  constructor(core: Pick<RaftCore, 'role'>, features: () => readonly Feature[]) {
    this.core = core
    this.features = features
  }

  /** Whether the first entry of this leader's term is applied. */
  get isEstablished(): boolean {
    return this.hasStarted
  }

  /** Whether clients may be served: the leader is established, and leadership is not being transferred. */
  get isServing(): boolean {
    return this.hasStarted && !this.isPaused && !this.isDelayed
  }

  /** Starts serving. Called once in a term, when its first entry is applied: only then is the state known to be complete. */
  start(): void {
    this.hasStarted = true
    for (const feature of this.features()) feature.leadershipStarted?.()

    this.isDelayed = true
    this.endDelay()
  }

  /** Serves the waiting requests, if a feature has delayed them and no longer does. */
  endDelay(): void {
    if (!this.isDelayed || this.features().some((feature) => feature.delaysServing?.() === true)) return

    this.isDelayed = false
    if (!this.isPaused) this.held.serve()
  }

  /** Leadership is being transferred (dissertation §3.10): requests wait. */
  pause(): void {
    this.isPaused = true
  }

  /** Resumes serving after a failed transfer. */
  resume(): void {
    if (!this.isPaused) return

    this.isPaused = false
    // A leader that is not established may not have applied all committed entries, and would give stale answers.
    if (this.isServing) this.held.serve()
  }

  /**
   * Resolves when this leader serves.
   * @throws (rejects) {NotLeaderError} if leadership is lost first, or too many requests are waiting.
   */
  whenServing(): Promise<void> {
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new NotLeaderError(undefined))
      if (this.isServing) resolve()
      else if (!this.held.add({ serve: resolve, respond: fail }, 0)) fail()
    })
  }

  /** Fails all waiting requests, because this server has lost leadership or is closing. */
  stop(): void {
    this.isPaused = false
    this.isDelayed = false

    const hadHeld = this.held.fail()
    if (hadHeld) cover('leadership.lost-before-it-served')

    if (!this.hasStarted) return
    this.hasStarted = false
    for (const feature of this.features()) feature.leadershipEnded?.()
  }

  /**
   * Serves a request now, or as soon as this leader serves.
   * @returns false when this server does not lead, or too many requests wait already.
   */
  serve(request: LeaderRequest, bytes: Uint8Array, respond: Respond, caller: Caller): boolean {
    if (this.core.role !== 'leader') return false
    if (this.isServing) {
      this.receive(request, bytes, respond, caller)
      return true
    }

    if (buggify('leadership.refused-before-it-serves')) return false

    cover('inbound.held-until-it-serves')
    const kept = retainBytes(bytes)
    const serve = guarded((held, answer) => this.receive(request, held, answer, caller))
    return this.held.add({ serve: () => serve(kept, respond), respond }, kept.length)
  }

  /**
   * Passes a request to its feature, which calls `respond` when it is done. The caller has made sure that this leader serves.
   * @throws {CopycatError} {RangeError} when it cannot be served, or is malformed.
   */
  receive(request: LeaderRequest, bytes: Uint8Array, respond: Respond, caller: Caller): void {
    this.handlers ??= Object.fromEntries(this.features().flatMap(({ requests = {} }) => Object.entries(requests)))
    const handler = this.handlers[request]
    assert(handler !== undefined, 'a feature serves each request')
    handler(bytes, respond, caller)
  }
}
