import type { Connection } from '@copycat/transport'
import type { Context } from '@copycat/utils'

/** Milliseconds for which a draining client still counts after it has lost its connection, so that it can find another member. */
export const reconnectGrace = 2_000

/** The clients of one server that have announced a drain, and have not ended their sessions yet. */
export class DrainingClients {
  private readonly context: Pick<Context, 'monotonic'>
  /** For each client, whether it has asked to end its session. */
  private readonly hasFinished = new Map<Connection, boolean>()
  private graceEnd = -Infinity

  constructor(context: Pick<Context, 'monotonic'>) {
    this.context = context
  }

  /** Whether any of them still needs the cluster. */
  get areWorking(): boolean {
    return this.hasFinished.size > 0 || this.context.monotonic() < this.graceEnd
  }

  announced(connection: Connection): void {
    this.hasFinished.getOrInsert(connection, false)
  }

  /** The client has asked to end its session. That releases its locks, so it still needs a majority. */
  finished(connection: Connection): void {
    if (this.hasFinished.has(connection)) this.hasFinished.set(connection, true)
  }

  /** The client has its answer to that, or its connection has closed. */
  left(connection: Connection): void {
    if (this.hasFinished.get(connection) === false) this.graceEnd = this.context.monotonic() + reconnectGrace
    this.hasFinished.delete(connection)
  }
}
