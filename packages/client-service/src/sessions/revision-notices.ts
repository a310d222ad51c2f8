import { encodeRevisionNotice, MessageType } from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import { firstRevision } from '@copycat/utils'

/**
 * Tells the clients that are connected to this server which revision of Copycat the cluster has switched to, so that they write
 * nothing that a member can't read. A client assumes revision 1 until it is told.
 */
export class RevisionNotices {
  private readonly connections = new Set<Connection>()
  private revision = 1

  /** Tells a client the revision, now and whenever it rises. */
  add(connection: Connection): void {
    if (this.connections.has(connection) || !connection.isOpen) return

    this.connections.add(connection)
    if (this.revision > firstRevision) this.notify(connection)
  }

  closed(connection: Connection): void {
    this.connections.delete(connection)
  }

  /** Takes note of a revision that this server has applied, or that the leader has named. */
  learn(revision: number): void {
    if (revision <= this.revision) return

    this.revision = revision
    for (const connection of this.connections) this.notify(connection)
  }

  private notify(connection: Connection): void {
    if (connection.isOpen) connection.send(MessageType.revision, [encodeRevisionNotice(this.revision)])
  }
}
