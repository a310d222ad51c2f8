import type { SeededRandom } from '@copycat/utils/testing'
import type { FaultCounts } from './fault-counts.ts'

/** Faults of byte streams. May be changed at any time. */
export interface StreamFaultRates {
  /** Largest chunk in bytes, at most 64 KiB. Sizes of all orders of magnitude from 1 byte up are equally likely. */
  maxChunkBytes: number
  /** How many of a million chunks get one byte changed. */
  corruptPerMillion: number
  /** After how many of a million chunks the receiver stops reading for a while. */
  stuckPerMillion: number
  /** The longest such pause, in microseconds. At least 1. */
  maxStuckMicros: number
}

/** Arbitrary chunks, and no faults. */
export function noStreamFaults(): StreamFaultRates {
  return { maxChunkBytes: 65_536, corruptPerMillion: 0, stuckPerMillion: 0, maxStuckMicros: 2_000_000 }
}

/** Splits, corrupts and delays the bytes of one end of a stream. */
export class StreamFaults {
  private readonly rates: StreamFaultRates
  private readonly counts: FaultCounts
  private readonly random: SeededRandom

  constructor(rates: StreamFaultRates, counts: FaultCounts, random: SeededRandom) {
    this.rates = rates
    this.counts = counts
    this.random = random
  }

  /** The flow-control window: how many bytes may be in flight. Drawn once for each connection. */
  windowBytes(): number {
    return this.random.logBetween(65_536, 1_048_576)
  }

  /** Size of the next chunk, at most `available` bytes. */
  chunkBytes(available: number): number {
    const bytes = Math.min(available, this.random.logBetween(1, this.rates.maxChunkBytes))
    if (bytes < available) this.counts.chunksSplit += 1
    return bytes
  }

  /** Whether the next chunk arrives separately from this one. */
  separates(): boolean {
    return this.random.chance(1, 4)
  }

  /** The chunk, or a copy with one byte changed. */
  corrupt(chunk: Uint8Array): Uint8Array {
    if (!this.random.chance(this.rates.corruptPerMillion, 1_000_000)) return chunk

    this.counts.chunksCorrupted += 1
    const corrupt = chunk.slice()
    const at = this.random.integer(corrupt.length)
    corrupt[at] = corrupt[at]! ^ this.random.between(1, 255)
    return corrupt
  }

  /** For how many microseconds the receiver stops reading after a chunk; 0 in most cases. */
  stuckMicros(): number {
    if (!this.random.chance(this.rates.stuckPerMillion, 1_000_000)) return 0
    this.counts.stuckWindows += 1
    return this.random.logBetween(1, this.rates.maxStuckMicros)
  }
}
