import type { RaftClientOptions } from '@copycat/client'
import type { CopycatReplicaOptions } from '@copycat/replica'
import {
  checkInteger,
  ConfigurationError,
  definedOptions,
  type Duration,
  withoutTemporal,
  type WithoutTemporal,
} from '@copycat/utils'

/** Options that a test cluster passes on to each `CopycatReplica`. */
type ReplicaSettings = Pick<
  CopycatReplicaOptions,
  | 'resources'
  | 'serializer'
  | 'electionTimeout'
  | 'heartbeatInterval'
  | 'sessionTimeout'
  | 'maxMemoryBytes'
  | 'checkDeterminism'
  | 'upgradeAfter'
  | 'logger'
>

/** Options for a `TestCluster`. */
export interface TestClusterOptions extends ReplicaSettings {
  /**
   * Number of members, 1 to 9.
   * @default 3
   */
  readonly size?: number
  /**
   * `virtual`: time passes only in `advance`, in `until`, and in methods of the cluster that wait for something, where it runs as
   * fast as the machine allows. `real`: the system clock.
   * @default 'virtual'
   */
  readonly time?: 'virtual' | 'real'
  /**
   * Real milliseconds for which virtual time stands still while a job handler or an election listener may be waiting for real
   * I/O, such as a database. After that, the handler is assumed to be waiting for the cluster, and time moves on.
   * @default 2000
   */
  readonly ioTimeout?: Duration
  /**
   * Seed of all randomness. On virtual time, a test with the same seed runs the same way each time.
   * @default 1
   */
  readonly seed?: number
}

/** Options for a client of a test cluster. */
export type TestClientOptions = Omit<RaftClientOptions, 'members' | 'transport' | 'context'>

/** The defaults of {@link TestClusterOptions}, except those of the replicas. */
export const testClusterDefaults: Readonly<{ size: number; time: 'virtual' | 'real'; ioTimeout: number; seed: number }> =
  Object.freeze({
    size: 3,
    time: 'virtual',
    ioTimeout: 2_000,
    seed: 1,
  })

export type ResolvedTestClusterOptions = WithoutTemporal<TestClusterOptions> & typeof testClusterDefaults

/** @throws {ConfigurationError} naming option, value and rule. */
export function resolveTestClusterOptions(options: TestClusterOptions): ResolvedTestClusterOptions {
  const resolved = { ...testClusterDefaults, ...withoutTemporal(definedOptions(options)) }
  checkInteger('size', resolved.size, 1, 9)
  checkInteger('ioTimeout', resolved.ioTimeout, 0)
  checkInteger('seed', resolved.seed, 0, 0xffffffff)
  if (!['virtual', 'real'].includes(resolved.time))
    throw new ConfigurationError('time', resolved.time, "must be 'virtual' or 'real'")
  return Object.freeze(resolved)
}
