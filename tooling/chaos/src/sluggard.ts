import { Resource } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'

class Dawdle extends Command {
  static readonly operation = 'dawdle'
}

/** It changes nothing, so all members keep the same state. */
function block(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600)
}

class SluggardMachine extends StateMachine {
  readonly state = null

  configure(executor: Executor): void {
    executor.register(Dawdle, block)
  }
}

/** A resource whose handler blocks each member for 600 milliseconds, without taking the processor. */
export class Sluggard extends Resource {
  static readonly type = 'sluggard'

  static stateMachine(): StateMachine {
    return new SluggardMachine()
  }

  dawdle(): Promise<void> {
    return this.submit(new Dawdle())
  }
}
