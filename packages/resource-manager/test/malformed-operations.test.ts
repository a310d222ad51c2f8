import { countField, countResult, defineCommand } from '@copycat/kit'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { checkMalformedOperations, rawOperation } from '../src/testing/index.ts'

const Take = defineCommand('take', countField, countResult)

/** Checks a stock that does `tooMany` when a client takes more than it has. */
function check(tooMany: (state: { left: number }) => void): void {
  class Stock extends StateMachine {
    readonly state = { left: 5 }

    configure(executor: Executor): void {
      executor.register(Take, ({ operation: { input } }) => {
        if (input > this.state.left) tooMany(this.state)
        return (this.state.left -= Math.min(input, this.state.left))
      })
    }
  }

  checkMalformedOperations({
    create: () => new Stock(),
    before: [new Take(1)],
    refused: { 'surplus bytes': rawOperation(new Take(0), 1, 1), 'too many': new Take(5) },
    noOps: [new Take(0)],
    probe: new Take(0),
  })
}

function refuse(): never {
  throw new RangeError('out of stock')
}

describe('checkMalformedOperations', () => {
  it('passes a state machine that refuses with a clear error', () => {
    expect(() => check(refuse)).not.toThrow()
  })

  it('names an operation that was accepted', () => {
    expect(() => check(() => {})).toThrow('too many was not rejected')
  })

  it('names an operation that changed the state before it was refused', () => {
    const refuseLate = (state: { left: number }): void => {
      state.left = 0
      refuse()
    }
    expect(() => check(refuseLate)).toThrow('too many changed the state')
  })
})
