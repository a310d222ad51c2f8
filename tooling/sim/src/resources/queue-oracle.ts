import type { Invariant } from '../simulator/index.ts'

/** What is known about an item. Times are those of the simulation; Infinity: never. */
interface Item {
  readonly path: string
  readonly offerBegan: number
  offerEnded: number
  removalBegan: number
  removalEnded: number
}

/**
 * Checks queues by what clients see. Each item comes out at most once, and in the order of the offers. At the end, no more items
 * are missing than there were removals with an unknown outcome.
 */
export class QueueOracle {
  readonly paths: Set<string> = new Set()
  private readonly items = new Map<number, Item>()
  /** For each queue, the calls of `poll` and `take` that may have removed an item without telling which. */
  private readonly openRemovals = new Map<string, number>()
  /** Queues that were emptied at the end. */
  private readonly emptied = new Set<string>()
  private readonly fail: (invariant: Invariant, text: string) => void

  constructor(fail: (invariant: Invariant, text: string) => void) {
    this.fail = fail
  }

  /** A client is about to offer an item. */
  offering(path: string, item: number, now: number): void {
    this.paths.add(path)
    this.items.set(item, { path, offerBegan: now, offerEnded: Infinity, removalBegan: Infinity, removalEnded: Infinity })
  }

  offered(item: number, now: number): void {
    this.items.get(item)!.offerEnded = now
  }

  notOffered(item: number): void {
    if (this.items.get(item)!.removalEnded < Infinity)
      this.fail('truthful-errors', `a client has taken item ${item}, whose offer was not applied`)
    this.items.delete(item)
  }

  /** A client is about to call `poll` or `take`. Until it reports the end, the call explains one missing item. */
  removing(path: string): void {
    this.openRemovals.set(path, (this.openRemovals.get(path) ?? 0) + 1)
  }

  /** The call has certainly removed nothing. */
  notRemoved(path: string): void {
    this.openRemovals.set(path, this.openRemovals.get(path)! - 1)
  }

  /** The call has returned an item. */
  removed(path: string, item: number, { began, ended }: { readonly began: number; readonly ended: number }): void {
    this.notRemoved(path)
    const known = this.items.get(item)
    if (known?.path !== path) return this.fail('no-phantom-values', `${item} comes out of ${path}, but nobody offered it`)

    if (known.removalEnded < Infinity) this.fail('exclusive-ownership', `item ${item} comes out of ${path} for the second time`)
    known.removalBegan = began
    known.removalEnded = ended
  }

  /** The last client found the queue empty at the end. */
  empty(path: string): void {
    this.emptied.add(path)
  }

  /** Judges the run at its end. @returns what is wrong; undefined when nothing is. */
  verdict(): string | undefined {
    for (const path of this.paths) {
      const items = [...this.items].filter(([, item]) => item.path === path)
      const missing = items.filter(([, { offerEnded, removalEnded }]) => offerEnded < Infinity && removalEnded === Infinity)
      if (this.emptied.has(path) && missing.length > (this.openRemovals.get(path) ?? 0))
        return `${path} is empty, but too many of its items never came out: ${missing.map(([item]) => item).join(', ')}`

      const removed = items.filter(([, { removalEnded }]) => removalEnded < Infinity)
      for (const [first, { offerEnded, removalBegan }] of removed) {
        const later = removed.find(([, other]) => offerEnded < other.offerBegan && other.removalEnded < removalBegan)
        if (later !== undefined) return `item ${later[0]} of ${path} has overtaken item ${first}`
      }
    }
    return undefined
  }
}
