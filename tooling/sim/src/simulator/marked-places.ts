import { SeededRandom } from '../env/index.ts'

/**
 * Receives the calls of `buggify` (fault injection) and `cover` (coverage) in product code. Only a program that runs the
 * simulator on the source code can connect them to this interface.
 */
export interface RunInstruments {
  /** Whether the `buggify` call with this name must take its rare branch now. */
  forces(name: string): boolean
  /** Called when product code reaches the `cover` call with this name. */
  reached(name: string): void
}

/** `buggify` points that fire only if a run lists them in `always`. They draw no random number, so other runs are unaffected. */
const onlyOnRequest: ReadonlySet<string> = new Set(['raft-node.slow-install'])

/** The `buggify` point that fires in every run, so that a late read of freed memory fails even if the buffer is small. */
const freeing = 'free-bytes.of-any-size'

/**
 * The `buggify` point that passivates idle resources. It too fires only in a run that lists it in `always`, but then at random,
 * so that members differ in what they have loaded. It has random numbers of its own.
 */
export const passivation = 'resource-table.passivates'

/**
 * Decides from the seed which `buggify` points are enabled (a quarter of them) and when they fire. Also counts the `cover` calls.
 */
export class MarkedPlaces implements RunInstruments {
  /** How often each `cover` call in product code was reached, by its name. */
  readonly coverage: Map<string, number> = new Map()
  /** Whether `buggify` calls (fault injection in product code) may take their rare branch now. */
  isBuggified = false
  private readonly random: SeededRandom
  private readonly passivationRandom: SeededRandom
  private readonly always: ReadonlySet<string>
  private readonly forced: () => void
  private readonly armed = new Map<string, boolean>()

  /**
   * @param always `buggify` points that fire throughout the run.
   * @param forced called each time that any other point fires.
   */
  constructor(seed: number, always: readonly string[], forced: () => void) {
    this.random = SeededRandom.of(seed, 'buggify')
    this.passivationRandom = SeededRandom.of(seed, 'passivation')
    this.always = new Set(always)
    this.forced = forced
  }

  forces(name: string): boolean {
    if (name === passivation) return this.always.has(name) && this.passivationRandom.chance(1, 4)
    if (name === freeing || this.always.has(name)) return true
    if (!this.isBuggified || onlyOnRequest.has(name)) return false

    let isArmed = this.armed.get(name)
    if (isArmed === undefined) this.armed.set(name, (isArmed = this.random.chance(1, 4)))
    if (!isArmed || !this.random.chance(1, 4)) return false

    this.forced()
    return true
  }

  reached(name: string): void {
    this.coverage.set(name, (this.coverage.get(name) ?? 0) + 1)
  }
}
