import type { Command } from '@copycat/protocol'
import {
  bindAsyncContext,
  checkOptions,
  CopycatError,
  type Listener,
  listenerOf,
  Listeners,
  type SessionId,
  type Timer,
} from '@copycat/utils'
import { backoffDelay } from '@copycat/utils/flow'
import { deletion } from './events/deletion.ts'
import { isOnTopic } from './events/event-type.ts'
import type { TopicFilter } from './events/interest-index.ts'
import { skipped, redacted } from './events/notifications.ts'
import type { CallOptions, ListenerOptions } from './operation-client.ts'
import { listenerRules } from './option-rules.ts'
import type { ResourceContext } from './resource-context.ts'
import { Subscribe, subscribed, Unsubscribe } from './events/subscription-operations.ts'

/** Consecutive failed resubscriptions before backoff begins, and the initial and maximum backoff in milliseconds. */
const quickRenewals = 3
const minPause = 100
const maxPause = 5_000

/**
 * Subscriptions that back off are renewed in this many groups, this many milliseconds apart. Each renewal is confirmed by an
 * event, so renewing all at once could overflow the session's events, which is another gap and starts the same round again.
 */
const staggerSteps = 16
const staggerDelay = 25

/** What a subscription uses of its resource. */
export interface SubscriptionPorts {
  readonly context: ResourceContext
  /** Sends a command. Calls `onApplied` when the result arrives, before any later event or result is delivered. */
  readonly send: (command: Command, onApplied: () => void, options?: CallOptions) => Promise<void>
  /** As `send`, for a command that must not get lost as long as `isWanted` returns true. */
  readonly submitWithRetry: (command: Command, onApplied: () => void, isWanted?: () => boolean) => Promise<void>
}

/** A listener that has a subscription in the cluster. When the session ends, it subscribes again in the next one. */
export class Subscription {
  private readonly ports: SubscriptionPorts
  private readonly topic: string
  private readonly prefix: string | undefined
  private readonly callback: (event: unknown) => void
  private readonly options: Pick<ListenerOptions, 'onGap' | 'onDelete'>
  private id = 0
  /** The client's session at the last gap, or at the start. */
  private session: SessionId
  private isClosed = false
  /**
   * Whether the initial `subscribe` is over: the cluster has confirmed it, or it was skipped because the resource does not exist
   * yet.
   */
  private isKnown = false
  /** Whether events are missing and `onGap` has not been called for that. */
  private isGap = false
  private renewals = 0
  /** Resubscription attempts since the last successful one. */
  private attempts = 0
  private pause: Timer | undefined
  private events: Listener | undefined
  private gaps: Listener | undefined

  private constructor(
    ports: SubscriptionPorts,
    { topic, prefix }: TopicFilter,
    callback: (event: unknown) => void,
    options: Pick<ListenerOptions, 'onGap' | 'onDelete'>,
  ) {
    this.ports = ports
    this.topic = topic
    this.prefix = prefix
    this.callback = callback
    this.options = options
    this.session = ports.context.client.sessionId
  }

  /** Resolves when the cluster has the subscription. `callback` receives everything that is published after that. */
  static async open(
    ports: SubscriptionPorts,
    topic: string | TopicFilter,
    callback: (event: unknown) => void,
    options: ListenerOptions = {},
  ): Promise<Listener> {
    checkOptions(options, listenerRules)
    const { onGap, onDelete, signal, timeout = Infinity } = options

    const filter = typeof topic === 'string' ? { topic } : topic
    const subscription = new Subscription(ports, filter, bindAsyncContext(callback), {
      onGap: onGap && bindAsyncContext(onGap),
      onDelete: onDelete && bindAsyncContext(onDelete),
    })
    subscription.gaps = ports.context.onGap(() => subscription.handleGap())

    try {
      await subscription.subscribe({ timeout, ...(signal === undefined ? {} : { signal }) })
      return listenerOf(() => subscription.abandon(false))
    } catch (error) {
      subscription.abandon(CopycatError.is(error) && error.outcome === 'not-applied')
      throw error
    }
  }

  private subscribe(options: CallOptions): Promise<void> {
    // Keep one subscription id for all resubscriptions. If only events were lost, the session still has the subscription, and
    // subscribing again must not add a second one.
    this.id = this.ports.context.nextRequest()
    if (this.ports.context.isCreationPending) {
      // The gap callback fires when the resource is created, and `renew` subscribes then.
      this.isKnown = true
      return Promise.resolve()
    }

    return this.ports.send(new Subscribe({ id: this.id, topic: this.topic }), this.startDelivery(), options)
  }

  private handleGap(): void {
    const { sessionId } = this.ports.context.client
    const isNewSession = sessionId !== this.session
    this.session = sessionId

    // A first `subscribe` that has waited for this session has missed nothing.
    if (this.isKnown || !isNewSession) this.renew()
  }

  /**
   * Events were lost, or the session with the subscription has ended. Subscribes again. Events that arrive before the cluster
   * confirms that belong to the gap.
   */
  private renew(): void {
    this.isGap = true
    // The first `subscribe` is still in flight. It fails if it was sent in a session that has ended.
    if (!this.isKnown || this.pause !== undefined) return

    this.renewals += 1
    this.attempts += 1
    if (this.attempts <= quickRenewals) return this.subscribeAgain()

    // The cluster is over quota for the subscription, or for the event that confirms it. That may last, so call `onGap` now, and
    // again once the subscription is restored.
    const backoff = backoffDelay(this.attempts - quickRenewals - 1, minPause, maxPause)
    this.pause = this.ports.context.after(backoff + (this.id % staggerSteps) * staggerDelay, () => {
      this.pause = undefined
      this.subscribeAgain()
    })

    if (this.attempts === quickRenewals + 1) this.notify(this.options.onGap)
  }

  private subscribeAgain(): void {
    const renewal = this.renewals
    this.ports
      .submitWithRetry(
        new Subscribe({ id: this.id, topic: this.topic }),
        this.startDelivery(),
        () => renewal === this.renewals && !this.isClosed,
      )
      .catch((error: unknown) => {
        // Any other failure means that this session has ended as well. That is another gap, which renews the subscription again.
        if (CopycatError.is(error, 'COPYCAT_RESOURCE_DELETED')) this.handleDeletion()
        else if (CopycatError.is(error, 'COPYCAT_QUOTA') && renewal === this.renewals && !this.isClosed) this.renew()
        else if (CopycatError.is(error, 'COPYCAT_FORBIDDEN')) this.handleForbidden()
      })
  }

  /**
   * Starts delivering events at the point in the stream where the subscription begins. The event `subscribed` marks that point.
   * The answer to the command comes later; it is needed only if that event was lost.
   * @returns a function to call when the answer arrives.
   */
  private startDelivery(): () => void {
    const { renewals } = this
    let hasBegun = false
    let isDeleted = false

    const begin = (): void => {
      if (hasBegun || this.isClosed || renewals !== this.renewals) return

      hasBegun = true
      this.isKnown = true
      this.attempts = 0

      const { isGap } = this
      this.isGap = false
      if (isGap) this.reportGap()
      if (isDeleted) this.handleDeletion()
    }

    const interest = { id: this.id, topic: this.topic, prefix: this.prefix }
    this.events?.close()
    this.events = this.ports.context.onEvent((event) => {
      const start = subscribed.match(event)
      if (start !== undefined) {
        if (start.value === this.id) begin()
        return undefined
      }

      if (redacted.match(event) !== undefined) return this.handleForbidden()
      if (deletion.match(event) !== undefined) {
        isDeleted = true
        if (hasBegun) this.handleDeletion()
        return undefined
      }

      // A listener may have closed this subscription.
      if (!hasBegun || this.isClosed) return undefined
      if (skipped.match(event) !== undefined) return this.reportGap()

      // Return the callback's result, so that the caller can handle a rejection if it is a promise.
      return isOnTopic(event, this.topic) ? this.callback(event) : undefined
    }, interest)

    return begin
  }

  private reportGap(): void {
    const { logger, path } = this.ports.context
    const advice = 'because its session was replaced or it fell behind. Pass onGap to catch up when that happens'
    this.notify(this.options.onGap ?? (() => logger.warn(`a listener on '${path}' may have missed events, ${advice}`)))
  }

  private handleDeletion(): void {
    if (this.isClosed) return

    // The cluster has removed the subscription with the resource.
    this.abandon(true)
    this.notify(this.options.onDelete ?? (() => this.warnOfDeletion()))
  }

  private warnOfDeletion(): void {
    const { logger, path } = this.ports.context
    logger.warn(`'${path}' was deleted, so a listener on it was closed. If it is restored, open it again or restart this process`)
  }

  /**
   * The client has lost its permission. The application reads the resource after a gap, and gets the `ForbiddenError` from that
   * read.
   */
  private handleForbidden(): void {
    if (this.isClosed) return

    const { logger, path } = this.ports.context
    logger.warn(`a listener on '${path}' was closed because this client is no longer allowed to read the resource`)
    this.abandon(false)
    this.notify(this.options.onGap)
  }

  /** Calls the application's callback and logs what it throws. */
  private notify(callback: (() => void) | undefined): void {
    if (callback === undefined) return

    const listeners = new Listeners<void>(this.ports.context.logger)
    listeners.add(callback)
    listeners.notify()
  }

  private abandon(isNone: boolean): void {
    if (this.isClosed) return

    this.isClosed = true
    this.events?.close()
    this.gaps?.close()
    this.pause?.cancel()

    // If this fails, the session has ended, and the subscription with it.
    if (!isNone) this.ports.submitWithRetry(new Unsubscribe(this.id), () => undefined).catch(() => undefined)
  }
}
