import { type Call, decodeValue, type EarlierCommand, encodeValue } from '@copycat/defined-state'
import type { SessionId } from '@copycat/utils'

/** The most bytes that are kept for all transactions together. The largest transaction has no more. */
const maxBytes = 8 * 1024 * 1024

/** Estimated bytes of memory of each command and each transaction, besides what is encoded. */
const overheadBytes = 64

/** Milliseconds after its last query at which a transaction counts as over. */
const maxIdleMillis = 10_000

interface Run {
  /** Encoded, because decoded values can take many times the memory. */
  readonly commands: string[]
  bytes: number
  usedAt: number
}

/**
 * The commands that the queries of running transactions have carried to this member, so that their later queries can leave them
 * out. It is only a cache, and is not replicated.
 */
export class CarriedCommands {
  /** The least recently used come first. */
  private readonly runs = new Map<string, Run>()
  private bytes = 0

  /**
   * Adds the commands that a query has left out, and keeps those that it has brought.
   * @param time logged time.
   * @returns undefined if this member lacks some of them.
   */
  complete(call: Call, session: SessionId, time: number): Call | undefined {
    const { after = [], skipped = 0 } = call
    const key = `${session} ${call.run}`
    const run = this.runs.get(key) ?? { commands: [], bytes: overheadBytes, usedAt: time }
    if (skipped > run.commands.length) return undefined

    const earlier = run.commands.slice(0, skipped).map((command) => decodeValue(command) as EarlierCommand)
    const added = after.slice(run.commands.length - skipped).map((command) => encodeValue(command))

    this.remove(key)
    for (const command of added) {
      run.commands.push(command)
      run.bytes += overheadBytes + command.length
    }
    run.usedAt = time
    this.runs.set(key, run)
    this.bytes += run.bytes
    this.trim(time)

    return { ...call, after: [...earlier, ...after], skipped: 0 }
  }

  /** Forgets the transactions that are over, and the oldest of those that take too much memory. */
  trim(time: number): void {
    if (this.bytes === 0) return

    for (const [key, { usedAt }] of this.runs) {
      if (this.bytes <= maxBytes && time - usedAt < maxIdleMillis) return
      this.remove(key)
    }
  }

  private remove(key: string): void {
    this.bytes -= this.runs.get(key)?.bytes ?? 0
    this.runs.delete(key)
  }
}
