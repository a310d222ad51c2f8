import { definedOptions } from '@copycat/utils'
import { SeededRandom } from '@copycat/utils/testing'
import { faultNames, type FaultName, type Range, simDiskDefaults, type SimDiskOptions } from './disk-options.ts'

const million = 1_000_000

/** Faults that are decided at random for each operation. */
export type DrawnFault =
  | 'readError'
  | 'writeError'
  | 'shortWrite'
  | 'syncError'
  | 'misdirectedWrite'
  | 'lostFile'
  | 'resurrectedFile'

/** The chances of all disk faults, how often each fault really happened, and the random numbers that decide. */
export class DiskFaults {
  readonly counts: Record<FaultName, number>
  private current: Required<SimDiskOptions>
  private readonly streams: Readonly<Record<FaultName, SeededRandom>>

  constructor(random: SeededRandom, options: SimDiskOptions) {
    this.current = { ...simDiskDefaults, ...definedOptions(options) }
    this.counts = Object.fromEntries(faultNames.map((name) => [name, 0])) as Record<FaultName, number>

    // Each fault has its own random numbers, so that switching one off does not change the others.
    this.streams = Object.fromEntries(faultNames.map((name) => [name, streamOf(random)])) as Record<FaultName, SeededRandom>
  }

  get options(): Required<SimDiskOptions> {
    return this.current
  }

  /** Changes the given options and keeps the others. */
  change(options: SimDiskOptions): void {
    this.current = { ...this.current, ...definedOptions(options) }
  }

  /** Decides whether the fault happens now. The caller must count it with {@link count}. */
  draws(fault: DrawnFault): boolean {
    const chance = this.current[fault]
    return chance > 0 && this.streams[fault].chance(chance, million)
  }

  /** Random numbers for the details of a fault. */
  random(fault: FaultName): SeededRandom {
    return this.streams[fault]
  }

  micros(range: Range): number {
    return this.streams.latency.logBetween(range.least, range.most)
  }

  count(fault: FaultName, times = 1): void {
    this.counts[fault] += times
  }
}

function streamOf(random: SeededRandom): SeededRandom {
  return new SeededRandom([random.next(), random.next(), random.next(), random.next()])
}
