import { Resource, type ResourceType } from '@copycat/core'
import { Command, Query } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'

class Add extends Command<number> {
  static readonly operation = 'add'
}

class Double extends Command<number> {
  static readonly operation = 'double'
}

class Reset extends Command<number> {
  static readonly operation = 'reset'
  static readonly since = 2
}

class Look extends Query<{ value: number; revision: number }> {
  static readonly operation = 'look'
}

/** The client's side is the same in all releases. */
export class Counter extends Resource {
  add(): Promise<number> {
    return this.submit(new Add())
  }

  double(): Promise<number> {
    return this.submit(new Double())
  }

  reset(): Promise<number> {
    return this.submit(new Reset())
  }

  look(): Promise<{ value: number; revision: number }> {
    return this.submit(new Look())
  }
}

/** How a release differs from the first one. */
interface Changes {
  readonly type?: string
  /** From revision 2 on, the counter counts hundredths, and can be reset. */
  readonly revision?: number
  readonly hasDouble?: boolean
  /** From this value on, each record gets one more field, without a new revision. */
  readonly marksFrom?: number
}

export function release({
  type = 'counter',
  revision = 1,
  hasDouble = false,
  marksFrom = Infinity,
}: Changes): ResourceType<Counter> {
  class Machine extends StateMachine {
    readonly state = { value: 0, records: new Map<number, object>() }

    configure(executor: Executor): void {
      executor.register(Add, (commit) => {
        this.state.records.set(commit.index, this.state.value < marksFrom ? {} : { isMarked: true })
        return (this.state.value += commit.revision < 2 ? 1 : 100)
      })
      executor.register(Look, (commit) => ({ value: this.state.value, revision: commit.revision }))
      if (hasDouble) executor.register(Double, () => (this.state.value *= 2))
      if (revision >= 2) executor.register(Reset, () => (this.state.value = 0))
    }

    override onRevision(): void {
      this.state.value *= 100
    }
  }

  return Object.assign(class extends Counter {}, { type, revision, stateMachine: () => new Machine() })
}
