import type { Health, Member } from '@copycat/protocol'
import type { Cluster, DrainOptions, RaftServer, ServerState, ServerStatus } from '@copycat/raft'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import type { Connection, PeerIdentity, Transport } from '@copycat/transport'
import type { Context, Listener, LoggerTarget, MemberId } from '@copycat/utils'

/**
 * The Raft server of a replica, in the application's thread or in a worker. What a worker reports may be one heartbeat interval
 * old.
 */
export interface ReplicaServer {
  readonly memberId: MemberId
  readonly state: ServerState
  readonly leader: MemberId | undefined
  readonly status: ServerStatus
  /** The address at which it listens. */
  readonly address: Member
  /** The members of the cluster, and the admin operations. */
  readonly cluster: Cluster
  /**
   * Serves a connection of another transport.
   * @param identity who has opened it, if the caller knows that better than the transport. An unauthenticated connection is
   *   closed.
   * @throws {ConfigurationError} when the server runs in a worker thread: a connection cannot be sent to it.
   */
  accept(connection: Connection, identity?: PeerIdentity): void
  /** Calls `callback` when the server changes its role, fails or closes. */
  onStateChange(callback: (state: ServerState) => void): Listener
}

/** A server with the transport by which the replica's own client reaches it. */
export interface HostedServer {
  readonly server: ReplicaServer
  /** Connects to {@link ownAddress}, where the server listens, and to nothing else. */
  readonly transport: Transport
  health(): Promise<Health>
  /** Lets the server ask whether the replica's own client has work. A server in another thread assumes so. */
  watchWork?(client: { readonly '~isBusy': boolean }): void
  /** Closes the transport and the server. With `drain`, the server first transfers leadership. Settles without a majority too. */
  close(drain?: DrainOptions): Promise<void>
}

/** The server's address on the private network that it shares with the replica's own client. */
export const ownAddress: Readonly<{ host: string; port: number }> = Object.freeze({ host: 'replica', port: 1 })

/** Runs the server in this thread. */
export async function hostInThisThread(
  server: RaftServer,
  options: { readonly context?: Context; readonly logger?: LoggerTarget },
): Promise<HostedServer> {
  const transport = new LocalTransport({ network: new LocalNetwork(), ...options })
  await transport.listen(ownAddress, (connection) => server.accept(connection))

  return {
    server,
    transport,
    health: () => Promise.resolve(server.health),
    watchWork: (client) => server['~watchWork'](client),
    close: async (drain) => {
      try {
        if (drain !== undefined) await server.drain(drain)
      } finally {
        await transport.close()
        await server.close()
      }
    },
  }
}
