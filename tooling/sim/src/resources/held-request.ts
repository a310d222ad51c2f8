import type { PendingOperation } from '@copycat-tooling/linearizability'
import type { ClientWorld, Invariant } from '../simulator/index.ts'
import type { HoldHistories, HoldDemand } from './hold-histories.ts'

/** As much of a client's session as says how long the client may rely on it, by the client's clock. */
export interface HoldingSession {
  readonly id: number
  readonly validUntil: number
  readonly hasEnded: boolean
  /** Ends permanently: a session that is connected again has another one. */
  readonly lease: { isValid(): boolean }
}

/** A client that asks for something to hold. */
export interface HoldAsker {
  readonly world: ClientWorld
  /** The session that the client has at this moment. */
  readonly session: HoldingSession
}

/** Permits that a client has. */
export interface Holding {
  readonly label: string
  readonly asker: HoldAsker
  readonly session: HoldingSession
  readonly permits: number
  readonly token: number
  readonly signal: AbortSignal
  /** At the last look the hold was over by the client's clock, and the client was not told yet. */
  isLate: boolean
}

/** A lock, a semaphore or an election, with everything that is known of its holders. */
export interface HeldThing {
  readonly demand: HoldDemand
  readonly histories: HoldHistories
  readonly fail: (invariant: Invariant, text: string) => void
  readonly held: Set<Holding>
  readonly asked: Set<HeldRequest>
  /** Highest token that a client was given. */
  token: number
  /** Highest token that the external store has seen, and the holder that wrote with it. */
  stored: number
  storedBy: string
}

/** A request for something to hold, from the question to the release. */
export class HeldRequest {
  readonly label: string
  readonly path: string
  /** Session under which the client asked. */
  readonly sessionId: number
  private readonly thing: HeldThing
  private readonly asker: HoldAsker
  private readonly demand: HoldDemand
  private readonly pending: PendingOperation<{ readonly token: number } | null>
  private holding: Holding | undefined
  private isReleasing = false

  constructor(thing: HeldThing, label: string, asker: HoldAsker, demand: HoldDemand) {
    this.thing = thing
    this.label = label
    this.asker = asker

    this.demand = demand
    this.path = demand.path
    this.sessionId = asker.session.id
    this.pending = thing.histories.asked(demand, label, this.now)
    thing.asked.add(this)
  }

  /** The request was granted: together with the other holders the client must not have too many permits. */
  granted(token: number, signal: AbortSignal): void {
    const { thing, label, asker, demand } = this
    thing.asked.delete(this)
    this.pending.ok({ token }, this.now)
    this.checkGrant(token)

    const holding: Holding = { label, asker, session: asker.session, permits: demand.permits, token, signal, isLate: false }
    this.holding = holding
    thing.token = Math.max(thing.token, token)
    thing.held.add(holding)

    const over = (): void => {
      // The holder lost it and did not release it: the cluster releases it at some time from now on.
      if (!this.isReleasing && thing.held.has(holding)) this.recordPossibleRelease()
      thing.held.delete(holding)
    }

    if (signal.aborted) over()
    else signal.addEventListener('abort', over, { once: true })
  }

  private checkGrant(token: number): void {
    const { thing, label, demand } = this
    const { path, total, permits } = demand
    const others = [...thing.held].filter(isRelied)
    const taken = others.reduce((sum, other) => sum + other.permits, 0)

    if (taken + permits > total) {
      const holders = others.map((other) => `${other.label} (token ${other.token})`).join(', ')
      thing.fail(
        'exclusive-ownership',
        `${label} is given ${permits} of ${total} permits of ${path} (token ${token}), but ${holders} may rely on ${taken}`,
      )
    }
    if (total === 1 && token <= thing.token)
      thing.fail('exclusive-ownership', `${label} is given token ${token} of ${path} after token ${thing.token} was given`)
  }

  /** The request was not granted, because others held the permits. */
  refused(): void {
    this.thing.asked.delete(this)
    this.pending.ok(null, this.now)
  }

  /** The request never reached the cluster. */
  failed(): void {
    this.thing.asked.delete(this)
    this.pending.failed(this.now)
  }

  /** The outcome is unknown; if the request was granted, the client takes it back. */
  unknown(): void {
    this.thing.asked.delete(this)
    this.pending.unknown(this.now)
    this.recordPossibleRelease()
  }

  /** The holder releases it by calling `release`. */
  async release(release: () => Promise<void>): Promise<void> {
    const { holding, label, demand, thing } = this
    if (holding === undefined) return

    const wasHeld = !holding.signal.aborted
    const { lease } = holding.session
    this.isReleasing = true

    const pending = wasHeld ? thing.histories.released(demand, label, label, this.now, holding.token) : undefined
    try {
      await release()
    } catch (error) {
      pending?.unknown(this.now)
      throw error
    }

    // If the session lease has ended meanwhile, the call does not wait for the cluster, which releases the hold later.
    if (!lease.isValid()) pending?.unknown(this.now)
    else pending?.ok(true, this.now)
  }

  private recordPossibleRelease(): void {
    this.thing.histories.released(this.demand, 'the cluster', this.label, this.now).unknown(this.now)
  }

  private get now(): number {
    return this.asker.world.now()
  }
}

/** Whether the hold is still valid by the clock of its holder. */
export function isValid({ session, asker }: Holding): boolean {
  return !session.hasEnded && session.validUntil > asker.world.monotonic()
}

/** Whether the holder runs and may believe that it still holds the permits. */
export function isRelied(holding: Holding): boolean {
  return holding.asker.world.isUp && !holding.signal.aborted && isValid(holding)
}
