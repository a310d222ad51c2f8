import { countField, type IncrementalLoop, numberKey, RequestTable, type SessionRequest, versionedMapOf } from '@copycat/kit'
import type { Snapshottable, VersionedMap } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { endOf, keyOf, textTable } from './store/tables.ts'

/**
 * Milliseconds for which jobs are left for an idle worker. One that has not come for them by then has paused or died, and no
 * longer counts as idle.
 */
const patience = 250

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
  /** For each worker that waits for a job: the logged time at which jobs were first left for it, or 0. Keyed like `names`. */
  private readonly idle = versionedMapOf(countField)

  get parts(): Snapshottable[] {
    return [this.names, this.bySession, this.idle]
  }

  /** Records whether a worker waits for a job. It ignores one that has not connected, because nothing would remove its record. */
  setIdle(worker: Client, isIdle: boolean): void {
    const key = nameKey(worker)
    if (!isIdle) this.idle.delete(key)
    else if (this.idle.get(key) !== 0 && this.names.has(key)) this.idle.set(key, 0)
  }

  countIdle(queue: string): number {
    const prefix = keyOf(queue, '')
    return this.idle.countBetween(prefix, endOf(prefix))
  }

  /** Called when a worker that has its share asks for more, so jobs are being left for the idle workers. */
  awaitIdle(queue: string, time: number): void {
    const [key, since] = this.idle.first(keyOf(queue, ''))!
    if (since === 0) this.idle.set(key, Math.ceil(time))
    else if (time >= since + patience) this.idle.delete(key)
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
    this.idle.delete(nameKey(client))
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
