import assert from 'node:assert/strict'
import { Command, type Executor, Query, ScheduledCommand, StateMachine } from '@copycat/raft'
import { StateMachineTester } from '@copycat/testing'

class Renew extends Command {
  static readonly operation = 'renew'
  readonly name: string

  constructor(name: string) {
    super()
    this.name = name
  }
}

class Expire extends ScheduledCommand {
  static readonly operation = 'expire'
  readonly name: string

  constructor(name: string) {
    super()
    this.name = name
  }
}

class Held extends Query<string[]> {
  static readonly operation = 'held'
}

// #region machine
export class Leases extends StateMachine {
  private readonly state = new Set<string>()

  configure(executor: Executor): void {
    const cancelTimer = (name: string): void => {
      for (const timer of executor.scheduled()) {
        if (timer.operation instanceof Expire && timer.operation.name === name) timer.cancel()
      }
    }

    executor.register(Renew, ({ operation: { name } }) => {
      cancelTimer(name)
      executor.schedule(10_000, new Expire(name))
      this.state.add(name)
    })
    executor.register(Expire, ({ operation: { name } }) => void this.state.delete(name))
    executor.register(Held, () => [...this.state])
  }
}
// #endregion machine

const tester = new StateMachineTester(new Leases())
const client = tester.register()

client.submit(new Renew('printer'))
tester.advance(6_000)
client.submit(new Renew('printer'))

// The first timer would have fired by now.
tester.advance(6_000)
assert.deepEqual(client.submit(new Held()), ['printer'])

tester.advance(4_000)
assert.deepEqual(client.submit(new Held()), [])
