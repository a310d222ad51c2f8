import { countField, type NumberMap, recordField } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { shortOpaque, unlimited } from '../../formats/fields.ts'
import { type HasTime, idMap, recordMap } from '../tables.ts'

/** Milliseconds for which a result waits for callers that have a session, but never fetch it. */
// Decides replicated state.
const maxHold = 300_000

interface HeldResult {
  readonly output: string
  /** The logged time at which it is given up. */
  readonly until: number
}

const heldField = recordField<HeldResult>({ output: shortOpaque(unlimited), until: countField })

/**
 * The large results that callers are about to fetch. They are too large for events and for the answers to commands, of which
 * servers keep only a few megabytes for each client. They are held here, because retention may remove their jobs at any time.
 */
export class HeldResults {
  /** By job id. */
  private readonly results: NumberMap<HeldResult> = recordMap(heldField)
  /** Keyed by job id and the sequence number of the waiter. */
  private readonly callers = idMap()
  /** Job ids, sorted by `until`. */
  private readonly expiries = idMap()

  get parts(): Snapshottable[] {
    return [this.results, this.callers, this.expiries]
  }

  /** Logged time at which {@link expire} has something to do, or `Infinity`. */
  get nextDue(): number {
    return this.expiries.firstKey
  }

  get(id: number): string | undefined {
    return this.results.get(id)?.output
  }

  hold(id: number, caller: number, output: string, time: number): void {
    const until = time + maxHold
    const before = this.results.set(id, { output, until })
    if (before !== undefined) this.expiries.delete(before.until, id)

    this.expiries.set(until, id, id)
    this.callers.set(id, caller, caller)
  }

  release(id: number, caller: number): void {
    if (this.callers.delete(id, caller) !== undefined && this.callers.ceiling(id)?.key !== id) this.drop(id)
  }

  expire(time: number, hasTime: HasTime): void {
    while (this.nextDue <= time && hasTime()) this.drop(this.expiries.firstValue!)
  }

  private drop(id: number): void {
    const held = this.results.delete(id)
    if (held !== undefined) this.expiries.delete(held.until, id)
  }
}
