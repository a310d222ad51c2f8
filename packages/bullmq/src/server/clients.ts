import { type IncrementalLoop, numberKey, RequestTable, type SessionRequest } from '@copycat/core/kit'
import type { Snapshottable, VersionedMap } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { keyOf, textTable } from './tables.ts'

interface Client extends SessionRequest {
  readonly queue: string
}

/**
 * The `Worker` and `QueueEvents` instances of all processes, for `getWorkers` and `getQueueEvents`. Removed with their session.
 */
export class Clients {
  /** When each client connected (a `numberKey`), followed by its name. Keyed by queue, session and request number. */
  readonly names: VersionedMap<string> = textTable()
  readonly bySession: RequestTable<Client> = new RequestTable()

  get parts(): Snapshottable[] {
    return [this.names, this.bySession]
  }

  add(client: Client, name: string, now: number): void {
    this.remove(client.session, client.request)
    this.bySession.set(client)
    this.names.set(nameKey(client), numberKey(now) + name)
  }

  remove(session: SessionId, request: number): void {
    const client = this.bySession.get(session, request)
    if (client === undefined) return
    this.bySession.delete(client)
    this.names.delete(nameKey(client))
  }

  removeAll(session: SessionId, loop: IncrementalLoop): void {
    for (const { request } of this.bySession.of(session)) {
      if (loop.shouldYield(session)) return
      this.remove(session, request)
    }
  }
}

function nameKey({ queue, session, request }: Client): string {
  return keyOf(queue, numberKey(session) + numberKey(request))
}
