import type { SlowCommand } from '@copycat/protocol'
import { originText } from '@copycat/protocol/internal'
import { payloadStart, recordEnd, recordSession } from '@copycat/protocol/wire'
import type { ClockOffset, RuntimeInspection } from '@copycat/state-machine/runtime'
import type { Channel, Context, Logger, LogIndex, MemberId } from '@copycat/utils'
import { raftChannel } from '@copycat/utils/internal'
import type { SliceMeasurement } from '@copycat/utils/internal'
import type { BlockCursor } from './block-cursor.ts'
import { CpuMeter } from './cpu-meter.ts'
import type { ReplicatedStateEvent } from './diagnostics.ts'
import type { SessionRegistry } from './sessions/session-registry.ts'
import { maxTurnMillis } from './turn-limit.ts'

/** How many of the latest slow commands are kept for operators. */
const maxKept = 20

/**
 * Milliseconds from which a single slow run is worth a warning. A shorter one must repeat, because it may have collected the
 * application's garbage, or compiled the handler at its first use.
 */
const verySlow = 500

/** Milliseconds from which repeated slow runs are worth a warning. Shorter ones only show in diagnostics and in the console. */
const repeatedlySlow = 100

/** Milliseconds within which two slow runs count as a repetition. */
const repeatWindow = 60_000

/** What the parts of the replicated state need of their server, for logs and diagnostics. */
export interface ReportingOptions {
  readonly memberId: MemberId
  readonly context: Pick<Context, 'monotonic' | 'channel' | 'cpuTime'>
  readonly logger: Pick<Logger, 'warn' | 'error'> & Partial<Pick<Logger, 'info'>>
}

/** Reports the commands that took this server too long to apply. Not replicated. */
export class SlowCommands {
  /** The most recent slow commands since the server started, newest first. */
  latest: readonly SlowCommand[] = []
  private readonly options: ReportingOptions
  private readonly channel: Channel
  private readonly cpu: CpuMeter
  private readonly replayedThrough: LogIndex
  /** The last run of {@link repeatedlySlow} or more of each operation, as monotonic time. Timers have the key `''`. */
  private readonly slowAt = new Map<string, number>()

  /** @param replayedThrough the last entry that the server replays after its start. Those are never reported. */
  constructor(options: ReportingOptions, replayedThrough: LogIndex) {
    this.cpu = new CpuMeter(options.context)
    this.replayedThrough = replayedThrough
    this.options = options
    this.channel = options.context.channel(raftChannel)
  }

  /**
   * Call it before each stretch of work.
   * @param now the monotonic time.
   */
  begin(now: number): void {
    this.cpu.begin(now)
  }

  /**
   * The processor time of the work that has just ended, if that is worth a report, and otherwise 0.
   * @param millis how long it took by the wall clock.
   */
  slowMillis(millis: number, index: LogIndex): number {
    if (millis <= maxTurnMillis || index <= this.replayedThrough) return 0

    const used = this.cpu.usedOf(this.options.context.monotonic(), millis)
    return used > maxTurnMillis ? used : 0
  }

  add(slow: SlowCommand): void {
    const { memberId, logger } = this.options
    const { at: _at, ...facts } = slow
    const { index, commands, operation, millis, session, origin } = slow
    this.latest = [slow, ...this.latest].slice(0, maxKept)

    if (this.isWorthWarning(operation, millis)) {
      const which = commands === 1 ? operation : `one of ${commands} commands, the last of which is ${operation},`
      const sender = origin === undefined ? '' : `; it came from session ${session} of ${originText(origin)}`
      logger.warn(
        `${which} at entry ${index} blocked the event loop for ${Math.round(millis)} ms${sender}. `
          + 'Send less data per call or, if the handler is your own, split its work',
      )
    }

    if (this.channel.hasSubscribers)
      this.channel.publish({ type: 'slowCommand', member: memberId, ...facts } satisfies ReplicatedStateEvent)
  }

  /** Warns that the timers which fired before this entry took too long. */
  reportTimers(index: LogIndex, millis: number): void {
    if (!this.isWorthWarning('', millis)) return

    this.options.logger.warn(
      `the timers that were due at entry ${index} blocked the event loop for ${Math.round(millis)} ms. `
        + 'Stagger their due times or, if the handler is your own, split its work',
    )
  }

  private isWorthWarning(operation: string, millis: number): boolean {
    if (millis < repeatedlySlow) return false

    const now = this.options.context.monotonic()
    for (const [other, time] of this.slowAt) {
      if (now - time > repeatWindow) this.slowAt.delete(other)
    }

    const isRepeated = this.slowAt.has(operation)
    this.slowAt.set(operation, now)
    return isRepeated || millis >= verySlow
  }
}

/** Builds the report for a slow run of commands. The cursor points to the last command of that run. */
export function describeSlowCommand(
  { block, view, entry, offset }: BlockCursor,
  { operations: commands, millis }: SliceMeasurement,
  runtime: RuntimeInspection,
  { sessions, clockOffset }: { readonly sessions: SessionRegistry; readonly clockOffset: ClockOffset },
): SlowCommand {
  const { body, firstIndex, time } = block
  const operation = runtime.describe(body, payloadStart(body, offset), recordEnd(view, offset))
  const session = recordSession(view, offset)
  const origin = sessions.get(session)?.origin

  const slow = { at: time + clockOffset.millis, index: firstIndex + entry, commands, operation, millis, session }
  return origin === undefined ? slow : { ...slow, origin }
}
