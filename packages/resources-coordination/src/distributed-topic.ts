import { type CallOptions, EventType, type ListenerOptions, type TransactionParts } from '@copycat/core'
import {
  callRules,
  checkListening,
  type CommandType,
  defineCommand,
  noResult,
  type Opaque,
  opaqueBytes,
  restField,
  Subscribers,
  ValueDecoder,
} from '@copycat/kit'
import type { StateSummary } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import {
  cannotFail,
  type ClientSession,
  type Executor,
  SlicedStateMachine,
  type SnapshotInstallation,
} from '@copycat/state-machine'
import { checkOptions, type InstanceTest, type Listener, type SessionId, shareClass } from '@copycat/utils'
import { CoordinationResource } from './coordination-resource.ts'

const published = new EventType<Uint8Array>('published')

/** Sends a message to all subscribed sessions. Servers do not decode it. */
export const Publish: CommandType<Opaque> = defineCommand('publish', restField, noResult)

/** The replicated state of a topic: the subscribed sessions. */
export class TopicStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  private readonly subscribers = new Subscribers()

  configure(executor: Executor): void {
    this.subscribers.configure(executor)
    executor.register(
      Publish,
      ({ operation: { input: message } }) => {
        if (this.subscribers.admits()) this.subscribers.publish(published.of(opaqueBytes(message)))
      },
      cannotFail,
    )
  }

  override onClose(session: ClientSession): void {
    this.subscribers.end(session)
  }

  override owningSessions(): Iterable<SessionId> {
    return this.subscribers.owningSessions()
  }

  override summarize(): StateSummary {
    return this.subscribers.summarize()
  }

  override onDelete(): void {
    this.subscribers.delete()
  }

  snapshot(): Iterable<Uint8Array> {
    return this.subscribers.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    yield* this.subscribers.installInSlices(chunks)
  }
}

/**
 * A topic in a transaction.
 * @inline
 */
export interface TopicView<T> {
  /** Publishes a message if the transaction takes effect. */
  publish(message: T): void
}

/**
 * Sends messages to all clients that are listening. A session gets each message that is committed while it is subscribed, once
 * and in the order of the log, even if its client changes servers. The messages of one session keep their order. A session also
 * gets its own messages if it listens.
 *
 * The topic does not store messages. A client that subscribes later gets none of the earlier ones, and neither does a new session
 * that replaces one that has ended. Use `DistributedJobQueue` if every message must be processed.
 *
 * @example
 * ```ts
 * const news = await copycat.create('/news', DistributedTopic<string>)
 * await news.onMessage((message) => console.log(message))
 * await news.publish('the prices have changed')
 * ```
 */
export class DistributedTopic<T> extends CoordinationResource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedTopic')

  static readonly type = 'topic'
  /** @internal */
  static readonly '~broadcast': string = 'publish'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new TopicStateMachine()
  }

  /**
   * Publishes a message. It can be anything that the serializer supports. Resolves when it is committed, not when clients have
   * it. It waits up to 400 ms for a listener that is far behind, unless that listener keeps making publishers wait.
   */
  async publish(message: T, options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'publish(options)')
    return this.submitDecoded(new Publish(this.serializer.encodeAsText(message)), () => undefined, options)
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): TopicView<T> {
    return { publish: (message) => parts.write(new Publish(this.serializer.encodeAsText(message))) }
  }

  /** Calls `listener` with every later message. Resolves when the cluster has registered the subscription. */
  async onMessage(listener: (message: T) => void, options?: ListenerOptions): Promise<Listener> {
    checkListening('onMessage', listener, options)
    const decoder = new ValueDecoder(this, options)
    return this.subscribe(published, '', (message) => decoder.notify(message, listener), options)
  }
}
