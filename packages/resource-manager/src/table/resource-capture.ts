import type { ResourceId } from '@copycat/core/internal'
import { forwardNext } from '@copycat/state-machine/internal'
import { messageOf, type SessionId } from '@copycat/utils'
import type { ManagedResource } from './managed-resource.ts'
import { packState, type SmallState } from './small-state.ts'

/** A resource as it was when a snapshot began. */
export interface CapturedResource {
  readonly resource: ManagedResource
  readonly hash: number
  readonly oldestRevision: number
  readonly owners: readonly SessionId[]
  readonly isIdle: boolean
  readonly isSuspended: boolean
  /**
   * The packed state of a passivated resource, or of a small idle one; otherwise its snapshot chunks, which are encoded lazily.
   */
  readonly state: SmallState | Iterator<Uint8Array>
}

/** What a {@link ResourceCapture} calls. */
export interface CaptureEvents {
  hashOf(resource: ManagedResource): number
  /** Called for an idle resource that nothing has used since the last snapshot, so that it can be passivated with `state`. */
  unused(resource: ManagedResource, state: SmallState): void
  /** The capture was closed. */
  closed(): void
}

/**
 * A copy-on-write view of the resources as they were when a snapshot began. Capturing copies nothing but a list: a resource is
 * captured when it is next changed, or when the writer of the snapshot reaches it.
 */
export class ResourceCapture {
  /** The resources that existed when the snapshot began, ascending by id. */
  private readonly resources: readonly ManagedResource[]
  private readonly events: CaptureEvents
  /** Captures of the resources that changed before the snapshot writer reached them. */
  private readonly kept = new Map<ResourceId, CapturedResource>()
  /** Index of the next resource to write. */
  private next = 0

  constructor(resources: readonly ManagedResource[], events: CaptureEvents) {
    this.resources = resources
    this.events = events
  }

  /** The resource is about to change, or to be deleted: it is captured if the writer still needs it. Never throws. */
  keep(resource: ManagedResource): void {
    const { id } = resource
    const first = this.resources[this.next]
    const isNeeded = first !== undefined && id >= first.id && id <= this.resources.at(-1)!.id
    if (isNeeded && !this.kept.has(id)) this.kept.set(id, this.capture(resource))
  }

  /**
   * The next resource as it was. Undefined: there is none left.
   * @throws anything when its state cannot be captured.
   */
  take(): CapturedResource | undefined {
    const resource = this.resources[this.next]
    if (resource === undefined) return undefined
    this.next += 1

    const kept = this.kept.get(resource.id)
    this.kept.delete(resource.id)
    const captured = kept ?? this.capture(resource)
    if (typeof captured.state === 'string' || !captured.isIdle) return captured

    const state = packState(captured.state)
    if (kept === undefined) {
      if (typeof state === 'string' && !resource.isUsed) this.events.unused(resource, state)
      resource.isUsed = false
    }
    return { ...captured, state }
  }

  /** Ends the capture. A second call does nothing. */
  close(): void {
    this.events.closed()
    for (const { state } of this.kept.values()) if (typeof state !== 'string') state.return?.()
    this.kept.clear()
  }

  private capture(resource: ManagedResource): CapturedResource {
    const { isIdle, isSuspended, oldestRevision } = resource
    const state = resource.passivated ?? resource.shelved?.chunks.values() ?? captureChunks(resource)
    return { resource, hash: this.events.hashOf(resource), oldestRevision, owners: resource.owners(), isIdle, isSuspended, state }
  }
}

/** Captures a loaded resource as snapshot chunks. This call never throws; a failure is thrown when the chunks are read. */
function captureChunks({ executor, path, type }: ManagedResource): Iterator<Uint8Array> {
  const failed = (cause: unknown): Error => {
    const reason = messageOf(cause)
    return new Error(`the state of the resource at '${path}' (${type.type}) cannot be captured: ${reason}`, { cause })
  }

  try {
    const chunks = executor!.snapshot()
    return {
      next: forwardNext((take) => {
        try {
          return take(chunks)
        } catch (error) {
          throw failed(error)
        }
      }),
      return: () => chunks.return?.() ?? { done: true, value: undefined },
    }
  } catch (error) {
    // Defer the error to the snapshot writer. The command must not fail because of a snapshot, since other servers take theirs at
    // other times.
    return {
      next: () => {
        throw failed(error)
      },
    }
  }
}
