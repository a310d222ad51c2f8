import type { SeededRandom } from '@copycat/utils/testing'
import type { FaultCounts } from './fault-counts.ts'
import { Recordings } from './recordings.ts'
import type { RecordedMessage } from './recordings.ts'

/** How many of 1000 one-way messages between servers have each fault. May be changed at any time. */
export interface ChaosRates {
  lossPerMille: number
  duplicatePerMille: number
  /** An old message is delivered again. It may be from before a restart. */
  replayPerMille: number
  /** A message arrives out of order, up to {@link maxReorderMicros} later. */
  reorderPerMille: number
  /** Longest delay of a reordered, duplicated or replayed message, in microseconds. At least 1. */
  maxReorderMicros: number
}

/** Rates with all message faults switched off. */
export function noChaos(): ChaosRates {
  return { lossPerMille: 0, duplicatePerMille: 0, replayPerMille: 0, reorderPerMille: 0, maxReorderMicros: 500_000 }
}

/** Delivers the messages of one connection. */
export interface Carrier {
  /** Delivers a message once and in order. */
  inOrder(type: number, bytes: Uint8Array): void
  /** Delivers a message out of order, `micros` microseconds later than usual. */
  late(type: number, bytes: Uint8Array, micros: number): void
  /** Does not deliver a message. */
  drop(type: number, bytes: Uint8Array): void
}

/** The random numbers and recorded messages for faults between one sender and one receiver. They outlive restarts of both. */
export interface ChaoticLink {
  readonly random: SeededRandom
  readonly recordings: Recordings
}

/**
 * Loses, duplicates, reorders and replays Raft's one-way messages: the consensus core must tolerate all of this. Requests and
 * responses are left alone, because the transport promises their order.
 */
export class RaftChaos {
  readonly rates: ChaosRates
  private readonly counts: FaultCounts
  private readonly random: (from: string, to: string) => SeededRandom
  private readonly links = new Map<string, ChaoticLink>()

  constructor(rates: ChaosRates, counts: FaultCounts, random: (from: string, to: string) => SeededRandom) {
    this.rates = rates
    this.counts = counts
    this.random = random
  }

  get isOn(): boolean {
    const { lossPerMille, duplicatePerMille, replayPerMille, reorderPerMille } = this.rates
    return lossPerMille + duplicatePerMille + replayPerMille + reorderPerMille > 0
  }

  /** The fault state for messages from one process to another; undefined unless both are servers. */
  link(from: string, to: string): ChaoticLink | undefined {
    if (!from.startsWith('server-') || !to.startsWith('server-')) return undefined

    const key = `${from}>${to}`
    let link = this.links.get(key)
    if (link === undefined) {
      link = { random: this.random(from, to), recordings: new Recordings() }
      this.links.set(key, link)
    }

    return link
  }

  /**
   * Called when a server gets a new incarnation. Messages from or to the old one must not be replayed: they would seem to belong
   * to the new one.
   */
  forget(server: string): void {
    for (const [key, { recordings }] of this.links) if (key.split('>').includes(server)) recordings.clear()
  }

  /** Delivers a message, with faults. This method takes ownership of `bytes`. Every delivery gets its own copy. */
  pass({ random, recordings }: ChaoticLink, type: number, bytes: Uint8Array, carrier: Carrier): void {
    const { rates, counts } = this
    const old = random.chance(rates.replayPerMille, 1000) ? recordings.pick(random) : undefined
    const isDuplicated = random.chance(rates.duplicatePerMille, 1000)
    const isKept = recordings.add({ type, bytes }, random)
    const given = isKept || isDuplicated ? bytes.slice() : bytes

    if (random.chance(rates.lossPerMille, 1000)) {
      counts.losses += 1
      carrier.drop(type, bytes)
    } else if (random.chance(rates.reorderPerMille, 1000)) {
      counts.reorders += 1
      carrier.late(type, given, this.lag(random))
    } else {
      carrier.inOrder(type, given)
    }

    if (isDuplicated) {
      counts.duplicates += 1
      this.resend({ type, bytes }, random, carrier)
    }
    if (old === undefined) return

    counts.replays += 1
    this.resend(old, random, carrier)
  }

  private resend({ type, bytes }: RecordedMessage, random: SeededRandom, carrier: Carrier): void {
    if (random.chance(1, 2)) carrier.inOrder(type, bytes.slice())
    else carrier.late(type, bytes.slice(), this.lag(random))
  }

  private lag(random: SeededRandom): number {
    return random.logBetween(1, this.rates.maxReorderMicros)
  }
}
