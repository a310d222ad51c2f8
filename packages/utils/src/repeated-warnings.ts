import { LogLimit } from './log-limit.ts'

/**
 * This many warnings of one kind are logged before suppression begins: enough for one about each member of a five-member cluster.
 */
const writtenAtFirst = 5

/** Milliseconds between two log lines for a suppressed kind of warning. */
const repeatInterval = 60_000

/** A kind of warning is no longer suppressed after this many milliseconds without one. */
const resetAfter = 300_000

/** Messages may contain untrusted input, so the number and length of tracked kinds are limited. */
const maxKinds = 256
const maxKindLength = 200

interface Repetition {
  count: number
  seenAt: number
  readonly limit: LogLimit
}

/** Suppresses repeated warnings. Warnings that differ only in numbers, such as ports, indexes and durations, are of one kind. */
export class RepeatedWarnings {
  private readonly kinds = new Map<string, Repetition>()

  /**
   * Counts a warning. The 100th, 1000th and so on are written too, so that the size of a burst shows without a timer.
   * @param now milliseconds on a clock that does not go back.
   * @returns the line to write, or undefined if the warning is only counted.
   */
  count(message: string, now: number): string | undefined {
    const repetition = this.trackKind(message.slice(0, maxKindLength).replace(/\d+/g, '0'), now)
    repetition.seenAt = now
    repetition.count += 1

    const { count, limit } = repetition
    if (limit.admit(now) === undefined && !/^100+$/.test(String(count))) return undefined
    return count < writtenAtFirst ? message : `${message} (${count} warnings like this so far; further ones will only be counted)`
  }

  private trackKind(kind: string, now: number): Repetition {
    const known = this.kinds.get(kind)
    if (known !== undefined && now - known.seenAt < resetAfter) return known

    if (this.kinds.size >= maxKinds) this.kinds.delete(this.kinds.keys().next().value!)
    const repetition = { count: 0, seenAt: now, limit: new LogLimit({ burst: writtenAtFirst, interval: repeatInterval }) }
    this.kinds.set(kind, repetition)
    return repetition
  }
}
