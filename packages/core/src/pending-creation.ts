import { UnknownResourceError } from '@copycat/protocol'
import {
  AbortedError,
  checkDuration,
  type CopycatError,
  type Listener,
  listenerOf,
  Listeners,
  TimeoutError,
} from '@copycat/utils'
import type { ResourceEvents } from './events/resource-events.ts'
import type { CallOptions, OperationClient } from './operation-client.ts'
import type { ResourceId } from './resource-path.ts'

/**
 * A resource that `create` has returned although it does not exist yet, because members lack its type. It settles once: with the
 * id of the resource, or with the error that has ended the attempts to create it.
 */
export class PendingCreation {
  readonly path: string
  /** Set when the resource was created. */
  id: ResourceId | undefined
  private failure: CopycatError | undefined
  private readonly client: OperationClient
  private readonly events: ResourceEvents
  private readonly unavailableReason: () => string
  private readonly listeners: Listeners<void>

  /** @param unavailableReason returns the current reason why the cluster refuses to create the resource. */
  constructor(path: string, client: OperationClient, events: ResourceEvents, unavailableReason: () => string) {
    this.path = path
    this.client = client
    this.events = events
    this.unavailableReason = unavailableReason
    this.listeners = new Listeners(events.logger)
  }

  get isPending(): boolean {
    return this.id === undefined && this.failure === undefined
  }

  /** Message that says why the resource does not exist yet, and what the user can do about it. */
  get reason(): string {
    return (
      `'${this.path}' has not been created yet: ${this.unavailableReason()}. Add the type to the \`resources\` of every `
      + 'member, or let the update finish. Call `waitUntilCreated()` on the resource to wait for it'
    )
  }

  /** The error of calls while the resource has no id. */
  get refusal(): CopycatError {
    return this.failure ?? new UnknownResourceError(this.reason)
  }

  /** Does nothing if the creation has settled already. */
  settle(result: ResourceId | CopycatError): void {
    if (!this.isPending) return

    if (typeof result === 'number') this.id = result
    else this.failure = result

    this.listeners.notify()
    this.listeners.clear()
  }

  /**
   * Calls `register` when the creation succeeds or fails. If that has happened already, `register` is never called.
   * @returns a listener that cancels this, or closes what `register` has returned.
   */
  onSettled(register: () => Listener | undefined): Listener {
    let registered: Listener | undefined
    const waiting = this.listeners.add(() => {
      registered = register()
    })
    return listenerOf(() => {
      waiting.close()
      registered?.close()
    })
  }

  /** Resolves when the resource was created. Rejects as `waitUntilCreated` of `Resource` does. */
  async wait(options: CallOptions): Promise<void> {
    const { signal } = options
    const timeout = checkDuration('timeout', options.timeout ?? Infinity, { allowInfinity: true })

    let stop = (): void => {}
    const settled = new Promise<void>((resolve, reject) => {
      const abort = (): void => reject(new AbortedError(this.reason, { outcome: 'not-applied', cause: signal?.reason }))
      const giveUp = (): void => reject(new TimeoutError(this.reason, { outcome: 'not-applied' }))

      if (!this.isPending) return resolve()
      if (signal?.aborted === true) return abort()

      const settling = this.listeners.add(resolve)
      const aborting = signal === undefined ? undefined : this.events.onAbort(signal, abort)
      const timer = timeout === Infinity ? undefined : this.client.after(timeout, giveUp)
      stop = () => {
        settling.close()
        aborting?.close()
        timer?.cancel()
      }
    })

    await settled.finally(stop)
    if (this.failure !== undefined) throw this.failure
  }
}
