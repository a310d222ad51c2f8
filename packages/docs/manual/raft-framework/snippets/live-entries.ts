import assert from 'node:assert/strict'
import { StateMachineTester } from '@copycat/testing'
import { Command, type Executor, Query, StateMachine } from '@copycat/raft'

// #region command
class Put extends Command<void> {
  static readonly operation = 'put'
  static supersedes({ key }: Put): string {
    return key
  }
  readonly key: string
  readonly value: string

  constructor(key: string, value: string) {
    super()
    this.key = key
    this.value = value
  }
}
// #endregion command

class Get extends Query<string | undefined> {
  static readonly operation = 'get'
  readonly key: string

  constructor(key: string) {
    super()
    this.key = key
  }
}

class Settings extends StateMachine {
  override readonly compaction = 'entries'
  private readonly state = { values: new Map<string, string>() }

  configure(executor: Executor): void {
    executor.register(Put, ({ operation }) => {
      this.state.values.set(operation.key, operation.value)
    })
    executor.register(Get, ({ operation: { key } }) => this.state.values.get(key))
  }
}

const tester = new StateMachineTester(new Settings())
const client = tester.register()
client.submit(new Put('color', 'red'))
client.submit(new Put('color', 'blue'))
assert.equal(tester.released.length, 1)

// A server that starts from the snapshot replays only the second put.
const snapshot = tester.snapshot()
const copy = new StateMachineTester(new Settings(), { snapshot })
assert.equal(copy.session(client.id).submit(new Get('color')), 'blue')
