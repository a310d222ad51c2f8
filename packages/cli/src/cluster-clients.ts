import { hostname } from 'node:os'
import { type SharedDirectory, unreachableReason } from '@copycat/open/internal'
import { AdminClient } from '@copycat/client'
import { CopycatClient } from '@copycat/core'
import { claimedName } from '@copycat/protocol/internal'
import { silentLogger } from '@copycat/utils'
import type { Connection, OpenedConnection } from './connection.ts'
import { TolerantSerializer } from './tolerant-serializer.ts'

/** Milliseconds in which a client must find the cluster, and in which each of its calls must be answered. */
const clientTimeout = 5_000

/** The clients of one cluster, each made when it is first needed. */
export class ClusterClients implements AsyncDisposable {
  readonly connection: Connection
  /** The secrets with which the clients authenticate. */
  readonly secrets: OpenedConnection['secrets']
  /** Which cluster this is, and why it was chosen. */
  readonly origin: string
  /** The directory of the local cluster, if this is that one. */
  private readonly directory: SharedDirectory | undefined
  /** The client name for the audit log, which shows who ran the command. */
  private readonly name: string
  /** The admin clients, keyed by their timeout in milliseconds. */
  private readonly admins = new Map<number | undefined, AdminClient>()
  private client: Promise<CopycatClient> | undefined

  constructor({ connection, secrets, origin, directory }: OpenedConnection, env: Readonly<Record<string, string | undefined>>) {
    this.directory = directory
    this.connection = connection
    this.secrets = secrets
    this.origin = origin

    const user = env['SUDO_USER'] ?? env['USER'] ?? env['USERNAME']
    this.name = claimedName(`copycat ${user === undefined ? '' : `${user}@`}${hostname()}/${process.pid}`)
  }

  /** Whether this is a local development cluster. */
  get isLocal(): boolean {
    return this.directory !== undefined
  }

  /** Says why nobody will answer, if that is known without asking, as it is for a local cluster that is not running. */
  async unreachableReason(): Promise<string | undefined> {
    const { directory } = this
    return directory && unreachableReason(directory.path, await directory.owner())
  }

  /** An admin client. */
  admin(timeout?: number): AdminClient {
    const { connection, name } = this
    const known = this.admins.get(timeout)
    const admin = known ?? new AdminClient({ ...connection, name, ...(timeout === undefined ? {} : { timeout }) })
    this.admins.set(timeout, admin)
    return admin
  }

  /** A client with a session. */
  copycat(): Promise<CopycatClient> {
    const timeouts = { openTimeout: clientTimeout, callTimeout: clientTimeout }
    this.client ??= CopycatClient.open({
      ...this.connection,
      name: this.name,
      ...timeouts,
      serializer: new TolerantSerializer(),
      logger: silentLogger,
    })
    return this.client
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const client = await this.client?.catch(() => undefined)
    await client?.close()
    for (const admin of this.admins.values()) await admin.close()
    await this.connection.transport.close()
  }
}
