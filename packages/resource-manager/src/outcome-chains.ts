import type { ResourceId } from '@copycat/core/internal'
import { type Changes, type DefinedStateMachine, Layer, type StateView } from '@copycat/defined-state'
import { cover } from '@copycat/utils/instruments'

/** For this many milliseconds after a resource has lost an outcome, its commands wait while a mixed transaction is undecided. */
const cautiousMillis = 5_000

/** The most resources whose last loss is remembered. */
const maxCautious = 1_024

/** The outcomes and verdicts for one resource that this leader has logged but not applied. Each rests on those before it. */
interface Chain {
  /** The stamp that the resource has if they all take effect. */
  head: number
  length: number
  /** Their writes, on top of the applied state. */
  readonly overlay: Layer
  /** For each key of the overlay, the stamp of the last outcome that wrote it. */
  readonly writers: Map<string, number>
  /** The stamp of a transaction for whose fate later commands wait. */
  fence: number | undefined
}

/** The state on which the next handler of a resource runs. */
export interface ChainEnd {
  readonly state: StateView
  readonly stamp: number
}

/** An outcome or verdict that goes into the log. */
export interface Link {
  readonly resource: ResourceId
  readonly machine: DefinedStateMachine
  readonly base: number
  /** Equal to {@link base} unless the leader expects {@link writes} to take effect. */
  readonly stamp: number
  readonly writes: Changes['writes']
  /** The time of day at which its handlers ran. */
  readonly now: number
  /** Whether it is part of a transaction that another kind of resource may still refuse. */
  readonly isUndecided: boolean
}

/** The stamp of a resource in the applied state, or undefined if it has been deleted. */
type StampOf = (resource: ResourceId) => number | undefined

/**
 * What the leader expects its defined resources to become. It lets handlers run without waiting for the commit of the outcomes
 * before them. A wrong expectation cannot do harm, because members check the base of every outcome. That check relies on one
 * rule, which this class keeps: no stamp is issued twice in a term, and no chain outlives its term.
 */
export class OutcomeChains {
  /**
   * Whether entries in flight are void. No handler runs until all chains are applied, because the sessions with void entries
   * are not known until then. Their next commands would be skipped too, and make ever more entries void.
   */
  isDraining = false
  private readonly chains = new Map<ResourceId, Chain>()
  /** The times of day of the latest losses, the oldest first. */
  private readonly lostAt = new Map<ResourceId, number>()
  private readonly stampOf: StampOf
  private lastStamp = 0

  constructor(stampOf: StampOf) {
    this.stampOf = stampOf
  }

  clear(): void {
    this.chains.clear()
    this.isDraining = false
  }

  /** Whether commands for this resource must wait until more entries have been applied. */
  mustWait(resource: ResourceId): boolean {
    return this.isDraining || this.isFenced(resource)
  }

  /** Whether an entry that may be refused has made later ones wait, because the resource has lost an outcome lately. */
  isFenced(resource: ResourceId): boolean {
    return this.chains.get(resource)?.fence !== undefined
  }

  endOf(resource: ResourceId, machine: DefinedStateMachine): ChainEnd {
    const chain = this.chains.get(resource)
    if (chain === undefined) return { state: machine, stamp: machine.stamp }

    // The resource may have been passivated and loaded again since the last handler.
    chain.overlay.below = machine
    return { state: chain.overlay, stamp: chain.head }
  }

  /** Whether an outcome in flight writes this key. */
  isWritten(resource: ResourceId, key: string): boolean {
    return this.chains.get(resource)?.writers.has(key) === true
  }

  /** A stamp that this leader has not issued before, and that is above `base`. */
  allocateStamp(base: number): number {
    this.lastStamp = Math.max(this.lastStamp, base) + 1
    return this.lastStamp
  }

  /**
   * Adds a link to the chain of its resource.
   * @returns the function to call once its entry has been applied.
   */
  add(link: Link): () => void {
    const { resource, machine, base, stamp, writes } = link
    const chain = this.chains.get(resource) ?? {
      head: base,
      length: 0,
      overlay: new Layer(machine),
      writers: new Map(),
      fence: undefined,
    }
    if (chain.length === 0) this.chains.set(resource, chain)
    chain.length += 1

    if (stamp !== base) {
      chain.head = stamp
      for (const [key, value] of writes) {
        chain.overlay.put(key, value)
        chain.writers.set(key, stamp)
      }
      if (link.isUndecided && this.isCautious(link)) chain.fence = stamp
    }

    return () => this.settle(chain, link)
  }

  private settle(chain: Chain, { resource, base, stamp, writes, now }: Link): void {
    if (this.chains.get(resource) !== chain) return

    chain.length -= 1
    if (chain.fence === stamp) chain.fence = undefined
    // Later outcomes of the chain may have been applied as well, but only if this one took effect.
    if (stamp !== base && (this.stampOf(resource) ?? 0) < stamp) this.handleLostOutcome(resource, chain, now)

    if (chain.length === 0) {
      this.chains.delete(resource)
      this.isDraining &&= this.chains.size > 0
      return
    }

    if (stamp === base) return
    for (const key of writes.keys()) {
      if (chain.writers.get(key) !== stamp) continue
      chain.writers.delete(key)
      chain.overlay.forget(key)
    }
  }

  private handleLostOutcome(resource: ResourceId, chain: Chain, now: number): void {
    this.lostAt.delete(resource)
    this.lostAt.set(resource, now)
    if (this.lostAt.size > maxCautious) this.lostAt.delete(this.lostAt.keys().next().value!)

    if (chain.length === 0) return
    cover('outcome-chains.draining')
    this.isDraining = true
  }

  private isCautious({ resource, now }: Link): boolean {
    return Math.abs(now - (this.lostAt.get(resource) ?? -Infinity)) < cautiousMillis
  }
}
