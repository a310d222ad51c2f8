import { VirtualTime } from '@copycat-tooling/virtual-time'
import { CopycatClient } from '@copycat/core'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import type { Context, LoggerTarget, MemberId } from '@copycat/utils'
import { CopycatReplica, type CopycatReplicaOptions } from '../src/index.ts'

type Member = CopycatReplicaOptions['members'][number]

/** A member at an address that looks like one of a real network. */
export function memberAt(id: MemberId, machine: number = id): Member {
  return { id, host: `10.0.0.${machine}`, port: 5001 }
}

/** Machines on virtual time. Each has its own options and wall clock, and may get another disk. */
export class Machines implements AsyncDisposable {
  readonly time: VirtualTime = VirtualTime.ofTest(3_600_000)
  readonly network: LocalNetwork = new LocalNetwork()
  /** Milliseconds by which the clock of each member is ahead. */
  readonly skews: Map<MemberId, number> = new Map()
  readonly disks: Map<MemberId, MemoryFileSystem> = new Map()
  readonly warnings: string[] = []
  private readonly logger: LoggerTarget = { warn: (message: string) => void this.warnings.push(message) }
  private readonly resources: CopycatReplicaOptions['resources']
  private readonly opened: (CopycatReplica | CopycatClient)[] = []
  private readonly running = new Map<MemberId, { replica: CopycatReplica; transport: LocalTransport }>()

  constructor(resources: CopycatReplicaOptions['resources']) {
    this.resources = resources
  }

  /** Rejects if the promise is still pending after a minute. */
  until<T>(promise: PromiseLike<T>): Promise<T> {
    const late = this.time.sleep(60_000).then(() => Promise.reject(new Error('the promise is still pending after a minute')))
    return Promise.race([promise, late])
  }

  /** Opens a replica on the disk of its member. */
  start(memberId: MemberId, members: readonly Member[], options: Partial<CopycatReplicaOptions> = {}): Promise<CopycatReplica> {
    const fileSystem = this.disks.get(memberId) ?? new MemoryFileSystem()
    this.disks.set(memberId, fileSystem)
    const process = this.processOn(members.find(({ id }) => id === memberId)!.host)
    process.context.wall = () => this.time.context.wall() + (this.skews.get(memberId) ?? 0)

    // Otherwise a client would take a step of the wall clock for a suspension of its machine.
    process.context.suspended = () => 0

    const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: 64 * 1024 })
    const replica = new CopycatReplica({
      memberId,
      members,
      storage,
      bootstrap: 'all',
      resources: this.resources,
      ...process,
      ...options,
    })
    this.opened.push(replica)
    this.running.set(memberId, { replica, transport: process.transport })
    return replica.open().then(() => replica)
  }

  /** The replica that was last started for this member. */
  replica(memberId: MemberId): CopycatReplica {
    return this.running.get(memberId)!.replica
  }

  /** Cuts the power of a member: it tells nobody, and loses what it has not flushed. */
  async kill(memberId: MemberId): Promise<void> {
    const { replica, transport } = this.running.get(memberId)!
    const gone = transport.close()
    this.disks.get(memberId)!.powerCut()
    await gone

    // This only frees what the replica holds, and may fail without its disk.
    replica.close().catch(() => undefined)
  }

  /** Opens the members 1 to 3. */
  openThree(options: Partial<CopycatReplicaOptions> = {}): Promise<CopycatReplica[]> {
    const members = [1, 2, 3].map((id) => memberAt(id))
    return this.until(Promise.all(members.map(({ id }) => this.start(id, members, options))))
  }

  async client(
    members: readonly Member[],
    options: { readonly clusterId?: string; readonly sessionTimeout?: number } = {},
  ): Promise<CopycatClient> {
    const client = await this.until(CopycatClient.open({ members, recovery: 'recover', ...this.processOn('client'), ...options }))
    this.opened.unshift(client)
    return client
  }

  async close(some: readonly (CopycatReplica | CopycatClient)[]): Promise<void> {
    await this.until(Promise.allSettled(some.map((each) => each.close())))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close(this.opened)
  }

  private processOn(host: string): { context: Context; transport: LocalTransport; logger: LoggerTarget } {
    const { network, logger } = this
    const context = Object.create(this.time.context) as Context
    return { context, logger, transport: new LocalTransport({ network, host, context, logger }) }
  }
}
