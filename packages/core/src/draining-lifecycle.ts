import type { Health } from '@copycat/protocol'
import { ClosedError, type Context, Lifecycle, withoutAsyncContext } from '@copycat/utils'

/** Why a client or replica takes no work. */
type IdlePhase = 'starting' | 'draining' | 'closed'

const problems: Readonly<Record<IdlePhase, { readonly code: string; readonly text: string }>> = {
  starting: { code: 'COPYCAT_STARTING', text: 'is not open yet' },
  draining: { code: 'COPYCAT_CLOSED', text: 'is draining' },
  closed: { code: 'COPYCAT_CLOSED', text: 'was closed' },
}

/** The life cycle of a client or replica, in which a drain may come before the closing. */
export class DrainingLifecycle extends Lifecycle {
  /** Set once closing has begun, and settles when it is done. */
  closed: Promise<void> | undefined
  /** Stays true when the drain is over. */
  hasBegunDrain = false
  private drained: Promise<void> | undefined
  private readonly subject: string
  private readonly clock: Pick<Context, 'wall'>
  /** When the phase began, by the wall clock. */
  private changedAt: number

  /** @param subject names the object in messages. */
  constructor(subject: string, clock: Pick<Context, 'wall'>) {
    super(subject)
    this.subject = subject
    this.clock = clock
    this.changedAt = Math.floor(clock.wall())
  }

  /** A drain lasts until the object has closed, because a member may stay for the others meanwhile. */
  get phase(): IdlePhase | 'open' {
    if (this.state === 'closed') return 'closed'
    if (this.hasBegunDrain) return 'draining'
    if (this.state === 'closing') return 'closed'
    return this.isOpen ? 'open' : 'starting'
  }

  override async open(start: () => Promise<void>): Promise<void> {
    if (this.phase === 'draining') throw new ClosedError(`${this.subject} is draining`, { outcome: 'not-applied' })
    await super.open(start)
  }

  /** Enters the phase `draining`, unless closing has begun. */
  beginDrain(): void {
    if (this.hasBegunDrain || this.closed !== undefined) return

    this.hasBegunDrain = true
    this.changedAt = Math.floor(this.clock.wall())
  }

  /** Runs `finish` once, unless closing has begun. It must wait for the work in progress, and close the object. */
  drain(finish: () => Promise<void>): Promise<void> {
    this.beginDrain()
    this.drained ??= this.closed ?? withoutAsyncContext(finish)
    return this.drained
  }

  override close(stop: () => Promise<void>): Promise<void> {
    if (this.closed === undefined) this.changedAt = Math.floor(this.clock.wall())

    this.closed = super.close(stop)
    return this.closed
  }

  health(phase: IdlePhase, text: string = problems[phase].text): Health {
    const { code } = problems[phase]
    const problem = { code, message: `${this.subject} ${text}`, since: this.changedAt }
    return { isLive: phase !== 'closed', isReady: false, canWrite: false, problems: [problem] }
  }
}
