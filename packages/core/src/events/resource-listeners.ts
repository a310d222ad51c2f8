import { type Listener, listenerOf, Listeners, type Logger } from '@copycat/utils'
import { type Interest, InterestIndex } from './interest-index.ts'

/** The listeners that a client has for one resource, called in the order of registration. */
export class ResourceListeners {
  private readonly logger: Logger
  /** Each callback has a `Listeners` object of its own, because that logs what the callback throws. */
  private readonly index = new InterestIndex<Listeners<unknown>>()

  constructor(logger: Logger) {
    this.logger = logger
  }

  get size(): number {
    return this.index.size
  }

  add(callback: (event: unknown) => void, interest?: Interest): Listener {
    const callbacks = new Listeners<unknown>(this.logger)
    callbacks.add(callback)

    const remove = this.index.add(callbacks, interest)
    return listenerOf(() => {
      callbacks.clear()
      remove()
    })
  }

  notify(event: unknown): void {
    for (const callbacks of this.index.receiversOf(event)) callbacks.notify(event)
  }
}
