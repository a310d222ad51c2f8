import { afterWrappers } from '@copycat/client/internal'
import type { Serializer } from '@copycat/serializer'
import { type Listener, listenerOf, withoutAsyncContext } from '@copycat/utils'
import { InterestIndex, type TopicFilter } from './interest-index.ts'
import { eventResource } from '../manager-operations.ts'
import type { CallOptions, OperationClient } from '../operation-client.ts'
import type { ResourceId } from '../resource-path.ts'

/** Updates of one copy that are decoded, but not visible yet. */
export interface PreparedUpdates {
  /** Makes the updates visible in the local copy. Calls no application code. */
  apply(): void
  /** Calls the listeners of the copy. */
  notify(): void
}

/** The interface through which a {@link CopyGroup} updates one local copy. */
export interface GroupedCopy {
  /** Buffers an event of the resource. It is not visible in the copy yet. */
  receive(event: unknown): void
  /** Decodes and returns the buffered updates, if there are any. */
  prepare(): PreparedUpdates | undefined
  /**
   * Waits until the copy shows a write that was sent at `sentAt`. Returns undefined if it already does, and never rejects. The
   * wait must end with the session lease, because the results that queue behind it may be valid only in this session.
   */
  catchUp(sentAt: number, options: CallOptions | undefined): Promise<void> | undefined
}

/** What the local copies of one resource share, so that a write or a freshness check need not visit each of them. */
export interface ResourceCopies {
  readonly index: { readonly size: number }
  /** The copies that have not read their state since they were opened or lost events. Each copy keeps its own entry right. */
  readonly unloaded: Set<GroupedCopy>
  /**
   * A loaded copy that holds no updates back has everything that was committed before this time of the monotonic clock. That is
   * also true if it has loaded since.
   */
  confirmedAt: number
}

/** The place of a copy in its {@link CopyGroup}. */
export interface CopyMembership extends Listener {
  readonly shared: ResourceCopies
}

interface IndexedCopies extends ResourceCopies {
  readonly index: InterestIndex<GroupedCopy>
}

/**
 * The local copies of one client. They change together, so that the application never sees a part of a transaction: all of them
 * apply a log entry before any listener is called. While one copy reads its state again, the others hold their updates back.
 */
export class CopyGroup {
  private readonly client: OperationClient
  private readonly serializer: Serializer
  private readonly byResource = new Map<ResourceId, IndexedCopies>()
  /** Copies that may have buffered updates. */
  private readonly changed = new Set<GroupedCopy>()
  private readonly reloading = new Set<GroupedCopy>()
  private batches: Listener | undefined
  /** Resolves when the writes that wait for a copy have reached their callers. */
  private heldWrites: Promise<void> | undefined

  constructor(client: OperationClient, serializer: Serializer) {
    this.client = client
    this.serializer = serializer
  }

  /** Registers a local copy: it gets the resource's events, and this client's writes resolve only once the copy shows them. */
  add(resource: ResourceId, copy: GroupedCopy, filter?: TopicFilter): CopyMembership {
    this.batches ??= this.listen()
    const shared = this.byResource.getOrInsertComputed(resource, () => ({
      index: new InterestIndex(),
      unloaded: new Set(),
      confirmedAt: -Infinity,
    }))

    const remove = shared.index.add(copy, filter)
    shared.unloaded.add(copy)

    const listener = listenerOf(() => {
      remove()
      shared.unloaded.delete(copy)
      if (shared.index.size === 0) this.byResource.delete(resource)

      this.changed.delete(copy)
      if (this.reloading.delete(copy)) this.commit()
    })
    return { ...listener, shared }
  }

  /**
   * Sends a command, and holds its result back until the local copies of these resources show the write. Later writes wait
   * for it, so that they still resolve in order.
   */
  write<R>(resources: Iterable<ResourceId>, send: () => Promise<R>, options: CallOptions | undefined): Promise<R> {
    if (this.byResource.size === 0 && this.heldWrites === undefined) return send()

    const written = [...resources]
    const sentAt = this.client.monotonic()
    return send().then((result) => {
      const copies = written.flatMap((resource) => this.confirm(resource, sentAt))
      const waits = copies.flatMap((copy) => copy.catchUp(sentAt, options) ?? [])
      if (this.heldWrites !== undefined) waits.push(this.heldWrites)
      if (waits.length === 0) return result

      const shown = Promise.all(waits).then(() => result)
      const held: Promise<void> = shown.then(afterWrappers).then(() => {
        if (this.heldWrites === held) this.heldWrites = undefined
      })
      this.heldWrites = held
      return shown
    })
  }

  /** The copy has lost events and is reloading. The other copies hold their updates back until it is done. */
  reloadStarted(copy: GroupedCopy): void {
    this.reloading.add(copy)
  }

  /** The copy has read its state, or cannot do so. The others no longer wait for it. */
  loadEnded(copy: GroupedCopy): void {
    this.reloading.delete(copy)
    this.changed.add(copy)
    this.commit()
  }

  /**
   * Records that a write of the resource, which was sent at `sentAt`, has just been answered.
   * @returns the copies that may not show it yet.
   */
  private confirm(resource: ResourceId, sentAt: number): GroupedCopy[] {
    const copies = this.byResource.get(resource)
    if (copies === undefined) return []
    if (this.reloading.size > 0 || this.client.lease.signal.aborted) return copies.index.all()

    copies.confirmedAt = Math.max(copies.confirmedAt, sentAt)
    return [...copies.unloaded]
  }

  /** This listener lasts as long as the client, so it must not retain the async context of the first copy that was added. */
  private listen(): Listener {
    return withoutAsyncContext(() => this.client.onEventBatch((events) => this.receive(events)))
  }

  private receive(events: readonly Uint8Array[]): void {
    if (this.byResource.size === 0) return

    for (const bytes of events) {
      const copies = this.byResource.get(eventResource(bytes))
      if (copies === undefined) continue

      const event: unknown = this.serializer.readObject(bytes, 8)
      for (const copy of copies.index.receiversOf(event)) {
        copy.receive(event)
        this.changed.add(copy)
      }
    }

    this.commit()
  }

  private commit(): void {
    if (this.reloading.size > 0 || this.changed.size === 0) return

    const copies = [...this.changed]
    this.changed.clear()

    // Decoders and listeners are application code, which may read any copy. So finish each phase for all copies before the next.
    const prepared = copies.flatMap((copy) => copy.prepare() ?? [])
    for (const updates of prepared) updates.apply()
    for (const updates of prepared) updates.notify()
  }
}
