import { StateMachineTester } from '@copycat/executor/testing'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, expectTypeOf, it } from 'vitest'
import {
  type CommitOf,
  countField,
  defineCommand,
  defineQuery,
  defineScheduledCommand,
  flagField,
  noField,
  rangeField,
} from '../src/index.ts'

const Add = defineCommand('add', { amount: rangeField(1, 300), isTemporary: flagField }, countField, { allowedOverQuota: true })
const Subtract = defineScheduledCommand('subtract', countField)
const Total = defineQuery('total', noField, countField)

class Sum extends StateMachine {
  readonly state = { total: 0 }

  configure(executor: Executor): void {
    executor.register(Add, ({ operation: { input } }) => {
      if (input.isTemporary) executor.schedule(10, new Subtract(input.amount))
      return (this.state.total += input.amount)
    })
    executor.register(Subtract, this.subtract)
    executor.register(Total, () => this.state.total)
  }

  private subtract({ operation }: CommitOf<typeof Subtract>): void {
    this.state.total -= operation.input
  }
}

describe('a defined operation', () => {
  it('runs as a command, a query, and a timer that survives a snapshot', () => {
    const first = new StateMachineTester(new Sum())
    const total = first.register().submit(new Add({ amount: 300, isTemporary: true }))
    expectTypeOf(total).toEqualTypeOf<number>()
    expect(total).toBe(300)

    const second = new StateMachineTester(new Sum(), { snapshot: first.snapshot() })
    second.advance(10)
    expect(second.register().submit(new Total())).toBe(0)
  })

  it('cannot be sent by a client if it is for timers', () => {
    const session = new StateMachineTester(new Sum()).register()
    expect(() => session.submit(new Subtract(1))).toThrow(expect.objectContaining({ code: 'COPYCAT_FORBIDDEN' }))
  })
})
