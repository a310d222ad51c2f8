import { type Resource, ResourceClient, type ResourceType } from '@copycat/core'
import type { EncodedResult } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import type { SessionId } from '@copycat/utils'
import { ResourceManager } from '../resource-manager.ts'
import { StateMachineClient } from './state-machine-client.ts'
import { StateMachineCluster } from './state-machine-cluster.ts'

/** One of the clients of a {@link ResourceFixture}, with its instance of the resource. */
export interface Party<R extends Resource> {
  readonly client: StateMachineClient
  /** Creates, finds and deletes resources in this party's session. */
  readonly copycat: ResourceClient
  readonly resource: R
}

/** Several clients on one resource, in a cluster of one state machine. */
export interface ResourceFixture<R extends Resource> {
  readonly cluster: StateMachineCluster
  readonly parties: readonly Party<R>[]
}

/** Minimum number of commands between two simulated restarts. */
const commandsPerRestart = 7

/** A cluster whose state machine is replaced by a copy from a snapshot, again and again. */
class RestartingCluster extends StateMachineCluster {
  private readonly type: ResourceType
  private commands = 0
  private nextRestart = commandsPerRestart

  constructor(type: ResourceType) {
    super(new ResourceManager([type]))
    this.type = type
  }

  override command(bytes: Uint8Array, session: SessionId): EncodedResult {
    this.commands += 1
    if (this.commands === this.nextRestart) {
      this.restart(new ResourceManager([this.type]))
      // Restart less and less often, because the snapshot may grow with each command.
      this.nextRestart += Math.max(commandsPerRestart, this.commands >> 3)
    }
    return super.command(bytes, session)
  }
}

/**
 * Creates a resource at the path `/it`, and clients that each have a session. The cluster restarts from a snapshot every few
 * commands, so any test also finds state that snapshots lose.
 * @param count the number of clients; 2 by default.
 */
export async function createFixture<R extends Resource>(type: ResourceType<R>, count: number = 2): Promise<ResourceFixture<R>> {
  const cluster = new RestartingCluster(type)
  const parties = await Promise.all(
    Array.from({ length: count }, async () => {
      const client = new StateMachineClient(cluster)
      const copycat = new ResourceClient(client, new Serializer())
      return { client, copycat, resource: await copycat.create('/it', type) }
    }),
  )
  return { cluster, parties }
}
