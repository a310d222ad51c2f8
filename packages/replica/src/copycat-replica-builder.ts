import type { ResourceType } from '@copycat/core'
import type { Member } from '@copycat/protocol'
import type { Storage } from '@copycat/storage'
import type { Transport } from '@copycat/transport'
import { type Context, type Duration, type InstanceTest, type LoggerTarget, type MemberId, shareClass } from '@copycat/utils'
import type { AnyReplicaOptions, CopycatReplicaOptions, WorkerReplicaOptions } from './options.ts'
import type { ModuleReference } from './thread/module-reference.ts'

/** The options collected so far. Whether they fit together is checked when the replica is constructed. */
type Collected = {
  readonly [K in keyof CopycatReplicaOptions | keyof WorkerReplicaOptions]?: CopycatReplicaOptions[K] | WorkerReplicaOptions[K]
}

/** Collects the options of a replica. Every method returns a new builder. */
export class CopycatReplicaBuilder<Replica> {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'CopycatReplicaBuilder')

  private readonly make: (options: AnyReplicaOptions) => Replica
  // The options of a worker thread hold secrets. In a `#private` field, printing this object does not show them.
  readonly #options: Collected

  /** @param make constructs the replica from the collected options. */
  constructor(make: (options: AnyReplicaOptions) => Replica, options: Collected = {}) {
    this.make = make
    this.#options = options
  }

  /** Sets this replica's id, which must be one of the members' ids. */
  withMemberId(memberId: MemberId): CopycatReplicaBuilder<Replica> {
    return this.with({ memberId })
  }

  /** Sets the initial members of the cluster, including this replica. */
  withMembers(...members: readonly Member[]): CopycatReplicaBuilder<Replica> {
    return this.with({ members })
  }

  /** Sets the transport for members and clients. A worker thread needs a module reference. */
  withTransport(transport: Transport | ModuleReference): CopycatReplicaBuilder<Replica> {
    return this.with({ transport })
  }

  /** Sets where the log and the snapshots are kept. A worker thread needs a module reference. */
  withStorage(storage: Storage | ModuleReference): CopycatReplicaBuilder<Replica> {
    return this.with({ storage })
  }

  /** Sets the resource types that this replica runs, replacing those of an earlier call. */
  withResources(...resources: readonly ResourceType[] | readonly ModuleReference[]): CopycatReplicaBuilder<Replica> {
    return this.with({ resources })
  }

  /** Sets the serializer, in which the application's own classes are registered. */
  withSerializer(serializer: NonNullable<AnyReplicaOptions['serializer']>): CopycatReplicaBuilder<Replica> {
    return this.with({ serializer })
  }

  /** Where the server runs. With `worker`, transport, storage and resources are module references. */
  withThread(thread: 'main' | 'worker'): CopycatReplicaBuilder<Replica> {
    return this.with({ thread })
  }

  /** Replaces the clock, the timers and the random numbers, for example in a test. */
  withContext(context: Context): CopycatReplicaBuilder<Replica> {
    return this.with({ context })
  }

  /** Sets where messages go, such as `console` or a pino logger. */
  withLogger(logger: LoggerTarget): CopycatReplicaBuilder<Replica> {
    return this.with({ logger })
  }

  /** Sets for how many milliseconds a follower waits for its leader, at least, before it starts an election. */
  withElectionTimeout(electionTimeout: Duration): CopycatReplicaBuilder<Replica> {
    return this.with({ electionTimeout })
  }

  /** Sets the milliseconds between the leader's heartbeats. */
  withHeartbeatInterval(heartbeatInterval: Duration): CopycatReplicaBuilder<Replica> {
    return this.with({ heartbeatInterval })
  }

  /** Sets after how many milliseconds of silence a session expires and loses its locks. */
  withSessionTimeout(sessionTimeout: Duration): CopycatReplicaBuilder<Replica> {
    return this.with({ sessionTimeout })
  }

  /** Sets for how many milliseconds opening waits for the cluster. */
  withOpenTimeout(openTimeout: Duration): CopycatReplicaBuilder<Replica> {
    return this.with({ openTimeout })
  }

  /** Sets any options, including those that have no method of their own. */
  with(options: Collected): CopycatReplicaBuilder<Replica> {
    return new CopycatReplicaBuilder(this.make, { ...this.#options, ...options })
  }

  /**
   * Constructs the replica. Call its `open()` to start it.
   * @throws {ConfigurationError}
   */
  build(): Replica {
    return this.make(this.#options as AnyReplicaOptions)
  }
}
