import type { MemberId } from '@copycat/utils'

/** Clocks disagree if they are this many milliseconds apart. */
const maxSpread = 60_000

/** They agree again below this many milliseconds, so that a spread right at the limit is not reported over and over. */
const agreedSpread = maxSpread / 2

/** Milliseconds for which clocks must disagree before a warning, because machines don't all set their clocks at one instant. */
const graceMillis = 60_000

/** Milliseconds by which a voter's next reading may be overdue before its clock counts as unknown. */
const maxOverdueMillis = graceMillis / 2

interface Reading {
  /** Milliseconds by which the voter's clock is ahead of logged time. */
  readonly offset: number
  /** The logged time of the round that had the reading. */
  readonly time: number
}

/**
 * Warns when the voters' clocks disagree for long. The median hides a wrong clock until another member is away, and then jobs run
 * late although the time of day has never jumped.
 */
export class ClockSpread {
  private readonly maxReadingAge: number
  private readonly warn: (message: string) => void
  /** The latest reading of each voter. It outlasts its round, because heartbeats may be slower than rounds. */
  private readings = new Map<MemberId, Reading>()
  /** The logged time since which the clocks have disagreed. */
  private disagreeSince: number | undefined
  /** The members in a warning whose clocks have not agreed since. One that is merely away stays in the set. */
  private readonly reported = new Set<MemberId>()

  constructor(heartbeatInterval: number, warn: (message: string) => void) {
    this.maxReadingAge = heartbeatInterval + maxOverdueMillis
    this.warn = warn
  }

  /**
   * Called on the leader at the end of each round.
   * @param clocks each voter's offset from logged time in milliseconds, or undefined if the round had no reading from it.
   */
  check(clocks: ReadonlyMap<MemberId, number | undefined>, time: number): void {
    this.updateReadings(clocks, time)

    const known = [...this.readings.keys()]
    const offsets = Array.from(this.readings.values(), ({ offset }) => offset)
    const spread = Math.max(...offsets) - Math.min(...offsets)

    if (spread < agreedSpread) for (const id of known) this.reported.delete(id)
    if (spread < maxSpread) {
      this.disagreeSince = undefined
      return
    }

    this.disagreeSince ??= time
    if (time - this.disagreeSince < graceMillis || known.some((id) => this.reported.has(id))) return

    for (const id of known) this.reported.add(id)
    this.warn(this.describe(spread, time))
  }

  /** Called when leadership is lost. */
  reset(): void {
    this.readings.clear()
    this.disagreeSince = undefined
    this.reported.clear()
  }

  private updateReadings(clocks: ReadonlyMap<MemberId, number | undefined>, time: number): void {
    const earlier = this.readings
    this.readings = new Map()

    for (const [id, offset] of clocks) {
      const reading = offset === undefined ? earlier.get(id) : { offset, time }
      if (reading !== undefined && time - reading.time <= this.maxReadingAge) this.readings.set(id, reading)
    }
  }

  private describe(spread: number, time: number): string {
    const dates = Array.from(this.readings, ([id, { offset }]) => `member ${id} has ${new Date(time + offset).toJSON()}`)

    return (
      `the members' clocks are ${Math.round(spread / 1_000)} s apart: ${dates.join(', ')}. `
      + 'A wrong clock can make jobs and schedules run at the wrong time, especially while another member is away. '
      + 'Check that every machine can reach its time server'
    )
  }
}
