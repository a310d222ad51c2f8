import assert from 'node:assert/strict'
import { StateMachineTester } from '@copycat/testing'
import { Command, Query } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'

class Put extends Command<void> {
  static readonly operation = 'put'
  /** A put cleans the last put with the same key. */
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
client.submit(new Put('colour', 'red'))
client.submit(new Put('colour', 'blue'))
assert.equal(tester.released.length, 1)

// A server that starts from the snapshot applies the second put only.
const snapshot = tester.snapshot()
const copy = new StateMachineTester(new Settings(), { snapshot })
assert.equal(copy.session(client.id).submit(new Get('colour')), 'blue')
