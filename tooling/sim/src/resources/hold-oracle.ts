import type { Invariant } from '../simulator/index.ts'
import { type HeldThing, HeldRequest, type HoldAsker, isValid, isRelied } from './held-request.ts'
import { HoldHistories, type HoldDemand } from './hold-histories.ts'

/**
 * Checks `exclusive-ownership` and `one-leader-per-epoch` by what clients see. No more permits are held than exist, and tokens
 * ascend. A hold is over for its holder before the cluster ends the holder's session. The history of each lock is that of a lock,
 * and of each semaphore that of a semaphore. Holders write to an external store, which must never see a token lower than one
 * before.
 */
export class HoldOracle {
  private readonly things = new Map<string, HeldThing>()
  private readonly histories = new HoldHistories()
  private readonly fail: (invariant: Invariant, text: string) => void
  private requests = 0

  constructor(fail: (invariant: Invariant, text: string) => void) {
    this.fail = fail
  }

  /** Everything that a client has asked to hold. */
  get demands(): HoldDemand[] {
    return Array.from(this.things.values(), ({ demand }) => demand)
  }

  /** A client is about to ask for something. */
  ask(asker: HoldAsker, demand: HoldDemand): HeldRequest {
    let thing = this.things.get(demand.path)
    if (thing === undefined) {
      const { histories, fail } = this
      thing = { demand, histories, fail, held: new Set(), asked: new Set(), token: 0, stored: 0, storedBy: '' }
      this.things.set(demand.path, thing)
    }

    return new HeldRequest(thing, `${asker.world.name}#${++this.requests}`, asker, demand)
  }

  /** A client sets the number of permits of a semaphore by calling `resize`. */
  async resize({ world }: HoldAsker, demand: HoldDemand, permits: number, resize: () => Promise<void>): Promise<void> {
    const pending = this.histories.resized(demand, `${world.name}#${++this.requests}`, permits, world.now())

    // The client may crash, so the outcome stays unknown unless the call resolves.
    await resize()
    pending.ok(null, world.now())
  }

  /** The first server has applied the end of this session: from now on others may get what the session held. */
  ended(session: number, now: number): void {
    for (const { demand, held, asked } of this.things.values()) {
      for (const holding of held) {
        if (holding.session.id !== session) continue

        if (isRelied(holding))
          this.fail(
            'exclusive-ownership',
            `session ${session} has ended and frees ${demand.path}, but ${holding.label} may still rely on it`,
          )
        this.recordRelease(demand, holding.label, now)
        held.delete(holding)
      }
      for (const { label, sessionId } of asked) if (sessionId === session) this.recordRelease(demand, label, now)
    }
  }

  /** Each client calls this again and again: a client whose hold is over must be told as soon as its code runs. */
  look({ world: { name } }: HoldAsker): void {
    for (const { demand, held } of this.things.values()) {
      for (const holding of held) {
        if (holding.asker.world.name !== name) continue

        const isLate = !holding.signal.aborted && !isValid(holding)
        if (isLate && holding.isLate)
          this.fail(
            'exclusive-ownership',
            `${holding.label} has lost ${demand.path}, but its signal has not fired although its code runs`,
          )
        holding.isLate = isLate
      }
    }
  }

  /** A holder writes to the external store with the token that it has just read. Holders of a semaphore do not write. */
  write({ label, path }: HeldRequest, token: number): void {
    const thing = this.things.get(path)!
    if (thing.demand.total > 1) return

    if (token < thing.stored)
      this.fail(
        'exclusive-ownership',
        `${label} writes with token ${token} of ${path} after ${thing.storedBy} wrote with ${thing.stored}`,
      )
    if (token === thing.stored && thing.storedBy !== label)
      this.fail('exclusive-ownership', `${label} and ${thing.storedBy} have the same token ${token} of ${path}`)
    thing.stored = token
    thing.storedBy = label
  }

  /** Highest token of `path` that a client was given. */
  highest(path: string): number {
    return this.things.get(path)?.token ?? 0
  }

  /** Judges all histories. @returns what is wrong; undefined when nothing is. */
  verdict(): string | undefined {
    return this.histories.verdict()
  }

  private recordRelease(demand: HoldDemand, owner: string, now: number): void {
    this.histories.released(demand, 'the cluster', owner, now).unknown(now)
  }
}
