// A complete custom resource with a command, a query and an event. Types are inferred from the definitions to the caller.

import { EventType, type ListenerOptions, Resource } from '@copycat/core'
import { Subscribers } from '@copycat/kit'
import { Command, Query } from '@copycat/protocol'
import { type ClientSession, type Executor, StateMachine } from '@copycat/state-machine'
import type { Listener } from '@copycat/utils'

const passed = new EventType<{ readonly count: number }>('passed')

class Pass extends Command<number> {
  static readonly operation = 'pass'
}

class Count extends Query<number> {
  static readonly operation = 'count'
}

class TurnstileStateMachine extends StateMachine {
  private readonly state = { count: 0, subscribers: new Subscribers() }

  configure(executor: Executor): void {
    this.state.subscribers.configure(executor)
    executor.register(Count, () => this.state.count)
    executor.register(Pass, () => {
      this.state.subscribers.publish(passed.of({ count: ++this.state.count }))
      return this.state.count
    })
  }

  override onClose(session: ClientSession): void {
    this.state.subscribers.end(session)
  }

  override owningSessions(): Iterable<number> {
    return this.state.subscribers.owningSessions()
  }

  override onDelete(): void {
    this.state.subscribers.delete()
  }
}

export class Turnstile extends Resource {
  static readonly type = 'turnstile'

  static stateMachine(): StateMachine {
    return new TurnstileStateMachine()
  }

  pass(): Promise<number> {
    return this.submit(new Pass())
  }

  count(): Promise<number> {
    return this.submit(new Count())
  }

  onPass(listener: (event: { readonly count: number }) => void, options?: ListenerOptions): Promise<Listener> {
    return this.subscribe(passed, '', listener, options)
  }
}
