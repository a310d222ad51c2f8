import type { StreamLimits } from '@copycat/transport-stream'
import { resolveStreamLimits } from '@copycat/transport-stream/test/white-box'
import { noChaos } from './raft-chaos.ts'
import type { ChaosRates } from './raft-chaos.ts'
import { defaultLatency } from './latency.ts'
import type { Latency } from './latency.ts'
import { noStreamFaults } from './stream-faults.ts'
import type { StreamFaultRates } from './stream-faults.ts'

/** Options of a `SimNetwork`. Latency and bandwidth can be changed later for each link. */
export interface SimNetworkOptions {
  /** Latency of every link. @default a quiet network of one data centre */
  readonly latency?: Latency
  /** Bandwidth of every link, in bytes per virtual millisecond. @default Infinity */
  readonly bandwidth?: number
  /** Longest time from the end of a cut until the held packets are sent again, in microseconds. @default 30 000 000 */
  readonly maxRetransmissionMicros?: number
  /** Rates at which Raft messages are lost, duplicated, reordered and replayed. @default none */
  readonly chaos?: Partial<ChaosRates>
  /** How byte streams are split, corrupted and stalled. @default arbitrary chunks, no faults */
  readonly streamFaults?: Partial<StreamFaultRates>
  /** Limits and timeouts of connections, whether they carry messages or byte streams. @default those of the stream codec */
  readonly limits?: StreamLimits
  /** Milliseconds in which a frame must arrive completely, on connections that carry byte streams. @default 60 000 */
  readonly frameTimeout?: number
}

/** All options, with defaults filled in. */
export interface ResolvedNetworkOptions {
  readonly latency: Latency
  readonly bandwidth: number
  readonly maxRetransmissionMicros: number
  readonly chaos: ChaosRates
  readonly streamFaults: StreamFaultRates
  readonly limits: ReturnType<typeof resolveStreamLimits>
  readonly frameTimeout: number | undefined
}

/** @throws {ConfigurationError} for an invalid limit. */
export function resolveNetworkOptions(options: SimNetworkOptions): ResolvedNetworkOptions {
  const {
    latency = defaultLatency,
    bandwidth = Infinity,
    maxRetransmissionMicros = 30_000_000,
    chaos,
    streamFaults,
    limits = {},
  } = options
  return {
    latency,
    bandwidth,
    maxRetransmissionMicros,
    limits: resolveStreamLimits(limits),
    frameTimeout: options.frameTimeout,
    chaos: { ...noChaos(), ...chaos },
    streamFaults: { ...noStreamFaults(), ...streamFaults },
  }
}
