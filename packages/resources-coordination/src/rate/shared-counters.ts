import { type MemoryUser, type Snapshottable, VersionedMap } from '@copycat/state-machine'
import type { Slot } from './slots.ts'

/** The counters of the tokens that come back at about the same time. */
interface Generation {
  readonly id: number
  /** The time by which all tokens of this generation are available again. */
  readonly backAt: number
  readonly pageCount: number
  /** The id of the limit whose key began the generation. */
  readonly limit: string
}

/** The limit from which a key is evicted. */
export interface CountedLimit {
  readonly id: string
  readonly duration: number
  /** How many keys it still counts one by one. */
  readonly keys: number
}

/**
 * A counter takes a byte, and a key several hundred. A generation gets `countersPerKey` counters for each key that its limit
 * has room for, so that a flood must be many times larger than the table before most keys collide.
 */
// Decides replicated state.
const layout = { countersPerKey: 64, countersPerPage: 512, generationsPerWindow: 4, maxGenerations: 16 } as const

/** Estimated bytes of memory, without the texts. They decide how many keys are evicted. */
// Decides replicated state.
const overheads = { page: 200, generation: 600 } as const

/** A counter is exact up to `exact` tokens. Each further step is `factor` times the last, which is enough for any `max`. */
// Decides replicated state.
const scale = { exact: 100, factor: 1.2, steps: 256 } as const

/** The number of tokens that each value of a counter stands for. */
const levels: readonly number[] = /* @__PURE__ */ createLevels()

const emptyPage = /* @__PURE__ */ '\0'.repeat(layout.countersPerPage)

/**
 * Remembers the tokens of evicted keys in little memory. Keys of one group share counters by their hash, and a counter holds the
 * most tokens that any of its keys had in use. So a key may be charged for tokens of another, but never gets its own back early.
 *
 * A counter can't tell when its tokens come back. Each belongs to a generation instead, which is dropped as a whole. With one
 * set of counters, an endless flood would keep raising them.
 */
export class SharedCounters implements MemoryUser {
  /** The generations of each group, in the order of `backAt`. */
  private readonly groups = new VersionedMap<readonly Generation[]>()
  /** Counters as Latin-1 characters, by {@link pageKey}. A page that was never written is missing. */
  private readonly pages = new VersionedMap<string>()
  /** Two numbers: `bytes`, the estimated memory, and `sequence`, the id of the latest generation. */
  private readonly totals = new VersionedMap<number>()

  /** The maps that make up a snapshot, in a fixed order. */
  get parts(): Snapshottable[] {
    return [this.groups, this.pages, this.totals]
  }

  memoryBytes(): number {
    return this.totals.get('bytes') ?? 0
  }

  /** The id of a limit whose keys were added to this group; undefined if the group has no counters. */
  limitOf(group: string): string | undefined {
    return this.groups.get(group)?.at(-1)?.limit
  }

  /** At least the tokens that were added for this key and are still in use at `now`. */
  slotsOf(group: string, key: string, now: number): Slot[] {
    const slots: Slot[] = []
    for (const generation of this.groups.get(group) ?? []) {
      if (generation.backAt <= now) continue

      const { page, offset } = locate(generation, key)
      const level = this.pages.get(page)?.charCodeAt(offset) ?? 0
      if (level > 0) slots.push([generation.backAt, levels[level]!])
    }
    return slots
  }

  /** @param slots all tokens that the key has in use, including those that it has inherited from {@link slotsOf}. */
  add(group: string, key: string, slots: readonly Slot[], limit: CountedLimit): void {
    const sums = new Map<number, number>()
    for (const [backAt, tokens] of slots) {
      if (tokens === 0) continue

      const id = this.generationFor(group, backAt, limit)
      sums.set(id, (sums.get(id) ?? 0) + tokens)
    }

    for (const generation of this.groups.get(group) ?? []) {
      const tokens = sums.get(generation.id)
      if (tokens !== undefined) this.raise(generation, key, tokens)
    }
  }

  /**
   * Drops the generations of a group whose tokens are available again.
   * @param mayContinue called before each page is removed.
   * @returns the time at which to call this again; undefined if the group has no counters left.
   */
  expire(group: string, now: number, mayContinue: () => boolean): number | undefined {
    for (const generation of this.groups.get(group) ?? []) {
      if (generation.backAt > now) return generation.backAt

      const prefix = pageKey(generation, '')
      for (let page = this.pages.first(prefix); page !== undefined; page = this.pages.first(prefix)) {
        if (!mayContinue()) return now
        this.pages.delete(page[0])
        this.addTo('bytes', -bytesOfPage)
      }

      const rest = this.groups.get(group)!.slice(1)
      if (rest.length > 0) this.groups.set(group, rest)
      else this.groups.delete(group)
      this.addTo('bytes', -bytesOfGeneration(generation))
    }
    return undefined
  }

  /** Returns the id of a generation that lasts at least until `backAt`, and begins one if necessary. */
  private generationFor(group: string, backAt: number, limit: CountedLimit): number {
    const generations = this.groups.get(group) ?? []
    const step = Math.ceil(limit.duration / layout.generationsPerWindow)
    const end = Math.ceil(backAt / step) * step
    const isFull = generations.length >= layout.maxGenerations

    const next = generations.find((generation) => generation.backAt >= backAt)
    if (next !== undefined && (next.backAt <= end || isFull)) return next.id

    // Only clients with many different windows for one name get here. The latest tokens then come back later than they could.
    if (isFull) {
      const last = generations.at(-1)!
      this.groups.set(group, generations.with(-1, { ...last, backAt: end }))
      return last.id
    }

    const pageCount = Math.ceil((limit.keys * layout.countersPerKey) / layout.countersPerPage)
    const generation = { id: this.addTo('sequence', 1), backAt: end, pageCount, limit: limit.id }
    const sorted = [...generations, generation].sort((a, b) => a.backAt - b.backAt)
    this.groups.set(group, sorted)
    this.addTo('bytes', bytesOfGeneration(generation))
    return generation.id
  }

  private raise(generation: Generation, key: string, tokens: number): void {
    const { page, offset } = locate(generation, key)
    const counters = this.pages.get(page) ?? emptyPage
    const level = levels.findIndex((most) => most >= Math.min(tokens, Number.MAX_SAFE_INTEGER))
    if (counters.charCodeAt(offset) >= level) return

    if (!this.pages.has(page)) this.addTo('bytes', bytesOfPage)
    this.pages.set(page, counters.slice(0, offset) + String.fromCharCode(level) + counters.slice(offset + 1))
  }

  private addTo(total: 'bytes' | 'sequence', amount: number): number {
    const sum = (this.totals.get(total) ?? 0) + amount
    this.totals.set(total, sum)
    return sum
  }
}

const bytesOfPage = overheads.page + layout.countersPerPage

/** The limit's id is stored once, and about as much again in the key of the group and in its timer, in up to two bytes each. */
function bytesOfGeneration({ limit }: Generation): number {
  return overheads.generation + 6 * limit.length
}

function pageKey({ id }: Generation, page: number | ''): string {
  return `${id} ${page}`
}

function locate(generation: Generation, key: string): { readonly page: string; readonly offset: number } {
  const counter = hashOf(key) % (generation.pageCount * layout.countersPerPage)
  return { page: pageKey(generation, Math.floor(counter / layout.countersPerPage)), offset: counter % layout.countersPerPage }
}

/** FNV-1a, with the finalizer of MurmurHash3, because similar keys would otherwise cluster. */
function hashOf(key: string): number {
  // These numbers decide replicated state.
  let hash = 0x811c_9dc5
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x0100_0193)

  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

function createLevels(): number[] {
  const tokens = Array.from({ length: scale.exact + 1 }, (_, level) => level)
  while (tokens.length < scale.steps - 1) tokens.push(Math.ceil(tokens.at(-1)! * scale.factor))
  return [...tokens, Number.MAX_SAFE_INTEGER]
}
