import { type ClientSession, type Executor, StateMachine } from '@copycat/core'
import { notifyDeletion } from '@copycat/kit'
import { IsOpen, Leave, Open, opened, Wait } from './operations.ts'

export class GateStateMachine extends StateMachine {
  /** `waiting` holds the request numbers of each session. */
  private readonly state = { isOpen: false, waiting: new Map<number, Set<number>>() }
  #executor!: Executor

  configure(executor: Executor): void {
    this.#executor = executor

    executor.register(IsOpen, () => this.state.isOpen)

    executor.register(Wait, ({ session, operation: { request } }) => {
      // Validate first, because clients can send anything.
      if (!Number.isSafeInteger(request)) throw new TypeError('the request must be an integer')

      const { isOpen, waiting } = this.state
      if (isOpen) return true

      const requests = waiting.get(session.id) ?? new Set<number>()
      waiting.set(session.id, requests.add(request))
      return false
    })

    executor.register(Leave, ({ session, operation }) => {
      this.state.waiting.get(session.id)?.delete(operation.request)
    })

    executor.register(Open, () => {
      this.state.isOpen = true
      for (const [id, requests] of this.state.waiting)
        for (const request of requests) executor.context.sessions.get(id)?.publish(opened.of({ request }))
      this.state.waiting.clear()
    })
  }

  override onClose(session: ClientSession): void {
    this.state.waiting.delete(session.id)
  }

  override owningSessions(): Iterable<number> {
    return this.state.waiting.keys()
  }

  override onDelete(): void {
    notifyDeletion(this.#executor, this.state.waiting.keys())
  }
}
