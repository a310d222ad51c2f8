import { bindAsyncContext } from './async-context.ts'
import type { Context } from './context.ts'
import type { Logger } from './logger.ts'

/** A registration that can be cancelled. */
export interface Listener {
  /** No callback starts after this returns. Closing twice does nothing. */
  close(): void
  /** Closes it at the end of a `using` block. */
  [Symbol.dispose](): void
}

/** A {@link Listener} that calls `end` on the first `close()`. It then drops `end`, so that it can be garbage-collected. */
export function listenerOf(end: () => void): Listener {
  let pending: (() => void) | undefined = end
  const close = (): void => {
    const call = pending
    pending = undefined
    call?.()
  }
  return { close, [Symbol.dispose]: close }
}

/**
 * The listeners to one kind of event. They are called in the order of registration, each in the async context that registered it.
 * If a listener throws, or its promise rejects, the error goes to the logger; the other listeners and the caller do not
 * notice it.
 */
export class Listeners<T> {
  private readonly callbacks = new Set<(value: T) => void>()
  private readonly logger: Logger

  constructor(logger: Logger) {
    this.logger = logger
  }

  get size(): number {
    return this.callbacks.size
  }

  /** Registers `callback`; the same function twice is two registrations. */
  add(callback: (value: T) => void): Listener {
    const bound = bindAsyncContext((value: T) => this.call(callback, value))
    this.callbacks.add(bound)
    return listenerOf(() => void this.callbacks.delete(bound))
  }

  /** Calls every registered listener, except those that an earlier listener closes or adds during this call. */
  notify(value: T): void {
    for (const callback of [...this.callbacks]) if (this.callbacks.has(callback)) callback(value)
  }

  /** Removes all listeners. */
  clear(): void {
    this.callbacks.clear()
  }

  private call(callback: (value: T) => void, value: T): void {
    try {
      const result: unknown = callback(value)
      // An async function is a valid listener, and no other code would handle its rejection.
      if (result instanceof Promise)
        result.catch((error: unknown) => this.logger.error('a listener returned a rejected promise', error))
    } catch (error) {
      this.logger.error('a listener threw an error', error)
    }
  }
}

/** Diagnostics channel for the errors that listeners throw. Each message is a `ListenerFailure`. */
export const listenerChannel = 'copycat:listener'

/** A listener threw, or its promise was rejected. */
export interface ListenerFailure {
  /** What happened, in words. */
  readonly message: string
  readonly error: unknown
}

/** A logger for {@link Listeners}. The errors go to `logger` and to the diagnostics channel `listenerChannel`. */
export function listenerLogger(logger: Logger, context: Pick<Context, 'channel'>): Logger {
  const channel = context.channel(listenerChannel)
  return {
    trace: (message, details) => logger.trace(message, details),
    debug: (message, details) => logger.debug(message, details),
    info: (message, details) => logger.info(message, details),
    warn: (...line) => logger.warn(...line),
    error: (message, error) => {
      logger.error(message, error)
      if (channel.hasSubscribers) channel.publish({ message, error } satisfies ListenerFailure)
    },
  }
}
