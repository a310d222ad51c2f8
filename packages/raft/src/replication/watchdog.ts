import type { RaftCore } from '@copycat/consensus'
import type { Context, Logger, Timer } from '@copycat/utils'
import { buggify } from '@copycat/utils/instruments'
import type { MetricsRecorder } from '../base/metrics-recorder.ts'
import type { Driver } from './driver.ts'
import type { Persister } from './persister.ts'

/** What a {@link Watchdog} needs of its server; times in milliseconds. */
export interface WatchdogOptions {
  readonly context: Pick<Context, 'monotonic' | 'timer' | 'nextTurn'>
  readonly logger: Pick<Logger, 'warn' | 'debug'>
  readonly electionTimeout: number
  readonly heartbeatInterval: number
  /**
   * The option `bootstrap`. With `local`, a single development server, event loop stalls are tolerated: compilers and debuggers
   * cause them, and no other member could take over.
   */
  readonly bootstrap?: string | undefined
  /** Returns the total milliseconds that this server has spent applying entries since its start. */
  readonly applyingMillis: () => number
}

/** A follower must be this many times as quick for the leader to make way. Equal disks differ by two, as syncs are shared. */
const speedFactor = 4

/** After this many election timeouts, a leader resigns in any case: its hung disk may hold the entries that followers lack. */
const maxPendingTimeouts = 20

/** Milliseconds between two checks on the only voter, where they only feed a metric. */
const soleVoterInterval = 1_000

/**
 * Detects a hung disk, and a stalled event loop, which is measured by how late a timer fires. A leader with a hung disk still
 * sends heartbeats, so its followers would not replace it. If either lasts longer than an election timeout, the leader steps
 * down, unless a successor would be just as slow: its disk is no quicker, or the time went into applying entries.
 */
export class Watchdog {
  private readonly context: Pick<Context, 'monotonic' | 'timer' | 'nextTurn'>
  private readonly logger: Pick<Logger, 'warn' | 'debug'>
  private readonly options: WatchdogOptions
  private readonly core: RaftCore
  private readonly driver: Driver
  private readonly persister: Persister
  private readonly metrics: MetricsRecorder
  private timer: Timer | undefined
  /** An entry that this leader is writing, and the milliseconds within which the quickest follower has stored it. */
  private sample: { readonly index: number; readonly startedAt: number; followerMillis: number } | undefined

  constructor(core: RaftCore, driver: Driver, persister: Persister, metrics: MetricsRecorder, options: WatchdogOptions) {
    this.core = core
    this.driver = driver
    this.persister = persister
    this.metrics = metrics
    this.context = options.context
    this.logger = options.logger
    this.options = options
  }

  start(): void {
    const interval = this.otherVoters.length === 0 ? soleVoterInterval : this.options.electionTimeout / 4
    const due = this.context.monotonic() + interval
    const applied = this.options.applyingMillis()

    this.timer = this.context.timer(due, () => {
      this.metrics.recordDuration('eventLoopDelay', due)
      this.check(this.context.monotonic() - due, this.options.applyingMillis() - applied)
      this.start()
    })
  }

  stop(): void {
    this.timer?.cancel()
  }

  private get isLeading(): boolean {
    return this.core.role === 'leader'
  }

  private get otherVoters(): RaftCore['configuration']['servers'] {
    return this.core.configuration.servers.filter(({ id, role }) => role === 'voter' && id !== this.core.id)
  }

  /** Whether a follower has stored an entry in a fraction of the time for which this server's disk has been writing it. */
  private isOutpaced(late: number): boolean {
    const { core } = this
    const startedAt = this.persister.newestWriteAt
    if (this.sample === undefined || this.sample.index <= core.durableIndex)
      this.sample = startedAt === undefined ? undefined : { index: core.lastIndex, startedAt, followerMillis: Infinity }

    const { sample } = this
    if (sample === undefined) return false

    const millis = this.context.monotonic() - sample.startedAt
    if (this.otherVoters.some(({ incarnation }) => core.matchIndex(incarnation) >= sample.index))
      sample.followerMillis = Math.min(sample.followerMillis, millis)

    return millis - late >= Math.max(speedFactor * sample.followerMillis, this.options.electionTimeout)
  }

  private check(late: number, applying: number): void {
    const { electionTimeout, heartbeatInterval, bootstrap } = this.options
    const maxStall = bootstrap === 'local' ? Infinity : electionTimeout

    // A stall only deserves a warning if it has a consequence. Otherwise it is left to the metric of the event loop's delay.
    if (late > heartbeatInterval) this.logger.debug(`the event loop was blocked for ${Math.round(late)} ms`)

    if (!this.isLeading || this.otherVoters.length === 0) {
      this.sample = undefined
      return
    }

    // Do not blame the disk for a stall of the event loop: its answer may be waiting to be processed.
    const pendingMillis = this.persister.pendingWriteMillis - Math.max(0, late)
    const problem = this.persister.isDiskFull ? 'has been too full to write to' : 'has not completed a write'
    const isUnfit = this.isOutpaced(Math.max(0, late)) || pendingMillis > maxPendingTimeouts * electionTimeout
    if (isUnfit)
      this.logger.warn(`the disk ${problem} for ${Math.round(pendingMillis)} ms: this server is stepping down as leader`)

    if (isUnfit || (buggify('watchdog.unfit') && buggify('watchdog.unfit'))) {
      this.driver.step({ type: 'unfit' })
    } else if (late - applying > maxStall) {
      // Timers run before sockets are read. Wait one turn, because a waiting message may say that another server leads.
      this.context.nextTurn(() => {
        if (!this.isLeading) return

        this.logger.warn(
          `the event loop was blocked for ${Math.round(late)} ms, longer than an election timeout, so this leader is `
            + 'stepping down. The cause may be garbage collection (see "Memory" in the manual). '
            + "Otherwise, give the process more CPU, or isolate the member from blocking work with thread: 'worker'",
        )
        this.driver.step({ type: 'unfit' })
      })
    }
  }
}
