import { type Listener, Listeners, type Logger, type MemberId, type Term } from '@copycat/utils'

/**
 * An election that a member has won.
 * @inline
 */
export interface LeaderElectedEvent {
  readonly leader: MemberId
  readonly term: Term
}

/** Notifies listeners of each new leader, once per term. */
export class ElectionListeners {
  private readonly listeners: Listeners<LeaderElectedEvent>
  private lastTerm: Term = 0

  /** @param logger logs errors that listeners throw. */
  constructor(logger: Logger) {
    this.listeners = new Listeners(logger)
  }

  add(callback: (election: LeaderElectedEvent) => void): Listener {
    return this.listeners.add(callback)
  }

  /** Called when the leader of `term` becomes known, or with undefined when there is none. */
  learn(leader: MemberId | undefined, term: Term): void {
    if (leader === undefined || term <= this.lastTerm) return

    this.lastTerm = term
    this.listeners.notify({ leader, term })
  }
}
