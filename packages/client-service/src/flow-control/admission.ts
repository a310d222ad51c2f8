import { OverloadedError } from '@copycat/protocol'
import type { Session } from '@copycat/replicated-state'
import type { Context, Logger, SessionId } from '@copycat/utils'
import { Quota } from '@copycat/utils/flow'
import { buggify, cover } from '@copycat/utils/instruments'

/** One session may use a quarter of the limits on pending commands, so that it cannot crowd out the others. */
const sessionPart = 4

/** The minimum milliseconds between two logged warnings about refused commands. */
const logInterval = 10_000

/** The overload counts as over when nothing was refused for this many milliseconds. */
const cooldownMillis = 1_000

/** The number of pending commands, and their total size in bytes. */
export interface Waiting {
  commands: number
  bytes: number
}

/**
 * Decides whether a leader accepts another frame of commands. It refuses a frame as a whole, before anything of it is logged.
 * Later frames of the same session then fail the sequence check, outside this class, until the client sends the first one again.
 * Keep-alives, registrations and messages of servers are never refused, so that no session ends because of the load.
 */
export class Admission {
  private readonly context: Pick<Context, 'monotonic'>
  private readonly logger: Pick<Logger, 'warn'>
  private readonly clients: Quota
  private readonly sessions = new Quota<SessionId>()
  private refusals = 0
  private since: number | undefined
  private lastRefusal = -Infinity
  private lastLine = -Infinity

  /** @param limits the most pending commands and bytes. The bound keeps the backlog from outlasting an overload. */
  constructor(context: Pick<Context, 'monotonic'>, logger: Pick<Logger, 'warn'>, limits: Readonly<Waiting>) {
    this.context = context
    this.logger = logger
    this.clients = new Quota({ count: limits.commands, bytes: limits.bytes })
  }

  /** The monotonic time at which the current overload began, or undefined if there is none. */
  get refusingSince(): number | undefined {
    return this.context.monotonic() - this.lastRefusal < cooldownMillis ? this.since : undefined
  }

  /** The waiting commands of all sessions together. */
  get waiting(): Readonly<Waiting> {
    const { count, bytes } = this.clients.total
    return { commands: count, bytes }
  }

  /**
   * Checks whether the leader accepts a frame; {@link take} then counts it. If nothing else waits, a frame of any size is
   * accepted.
   * @throws {OverloadedError}
   */
  check(session: Session, commands: number, bytes: number): void {
    const fits = this.clients.fitsShare(commands, bytes, session.account.name) && this.fitsSession(session.id, commands, bytes)
    if (fits && !buggify('admission.refuses')) return

    cover('admission.refused')
    this.recordRefusal()
    throw new OverloadedError(`the leader is overloaded: ${this.waitingText} are pending`)
  }

  /** Counts an accepted frame as waiting, until {@link release} is called with the same numbers. */
  take({ id, account }: Session, commands: number, bytes: number): void {
    this.sessions.add(commands, bytes, id)
    this.clients.add(commands, bytes, account.name)
  }

  /** Stops counting a frame, because it has been answered. */
  release(session: Session, commands: number, bytes: number): void {
    this.take(session, -commands, -bytes)
  }

  /** Resets the counts. Called when this server starts to lead. */
  clear(): void {
    this.sessions.clear()
    this.clients.clear()
  }

  private get waitingText(): string {
    const { count, bytes } = this.clients.total
    return `${count} commands of ${bytes} bytes`
  }

  private fitsSession(id: SessionId, commands: number, bytes: number): boolean {
    const { limit } = this.clients
    const own = this.sessions.usageOf(id)
    return (
      own.count === 0 || (own.count + commands <= limit.count / sessionPart && own.bytes + bytes <= limit.bytes / sessionPart)
    )
  }

  private recordRefusal(): void {
    const now = this.context.monotonic()
    if (now - this.lastRefusal >= cooldownMillis) this.since = now
    this.lastRefusal = now
    this.refusals += 1

    if (now - this.lastLine < logInterval) return
    this.lastLine = now
    this.logger.warn(`overloaded: ${this.waitingText} are waiting, ${this.refusals} frames rejected so far`)
  }
}
