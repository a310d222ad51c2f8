import { Command } from '@copycat/protocol'
import { type Commit, type Executor, StateMachine } from '@copycat/state-machine'

/** Makes the log and the state grow by about this many bytes. */
export class Store extends Command {
  static readonly operation = 'store'
  readonly text: string

  constructor(bytes: number) {
    super()
    this.text = 'x'.repeat(bytes)
  }
}

/** Sends an event to the caller. */
export class Notify extends Command {
  static readonly operation = 'notify'
}

export class Archive extends StateMachine {
  private readonly state: { texts: string[] } = { texts: [] }

  configure(executor: Executor): void {
    executor.register(Store, ({ operation }: Commit<Store>) => void this.state.texts.push(operation.text))
    executor.register(Notify, ({ session }: Commit<Notify>) => void session.publish('event'))
  }
}
