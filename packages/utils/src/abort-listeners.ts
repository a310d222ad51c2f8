import { type Listener, Listeners } from './listeners.ts'
import type { Logger } from './logger.ts'

/**
 * Multiplexes `abort` listeners, because many waiting calls often share one signal. Each signal gets one listener only. An
 * `EventTarget` searches all its listeners whenever one is added, and Node.js reports more than ten as a leak.
 */
export class AbortListeners {
  private readonly bySignal = new Map<AbortSignal, Listeners<void>>()
  private readonly logger: Logger

  /** @param logger gets the errors that callbacks throw. */
  constructor(logger: Logger) {
    this.logger = logger
  }

  /** Calls `callback` once when `signal` fires. A signal that has fired before does not fire again. */
  add(signal: AbortSignal, callback: () => void): Listener {
    let listeners = this.bySignal.get(signal)
    if (listeners === undefined) {
      listeners = new Listeners(this.logger)
      this.bySignal.set(signal, listeners)
      signal.addEventListener('abort', this.onAbort, { once: true })
    }

    const listener = listeners.add(callback)
    const close = (): void => {
      listener.close()
      if (listeners.size > 0 || this.bySignal.get(signal) !== listeners) return

      this.bySignal.delete(signal)
      signal.removeEventListener('abort', this.onAbort)
    }
    return { close, [Symbol.dispose]: close }
  }

  private readonly onAbort = ({ target }: Event): void => {
    const listeners = this.bySignal.get(target as AbortSignal)
    this.bySignal.delete(target as AbortSignal)
    listeners?.notify()
  }
}
