import { Resource, ResourceClient } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { Turnstile } from '../examples/turnstile.ts'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient } from '../src/testing/index.ts'

class Next extends Command<number> {
  static readonly operation = 'next'
}

class HiddenStateMachine extends StateMachine {
  #last = 0

  configure(executor: Executor): void {
    executor.register(Next, () => ++this.#last)
  }
}

class Hidden extends Resource {
  static readonly type = 'hidden'

  static stateMachine(): StateMachine {
    return new HiddenStateMachine()
  }
}

describe('a resource without code for snapshots', () => {
  it('is in the snapshots of the resource manager', async () => {
    const manager = new ResourceManager([Turnstile])
    const client = new StateMachineClient(manager)
    const turnstile = await new ResourceClient(client, new Serializer()).create('/north', Turnstile)
    const counts: number[] = []

    await turnstile.onPass(({ count }) => counts.push(count))
    for (let pass = 0; pass < 3; pass++) await turnstile.pass()
    expect(counts).toEqual([1, 2, 3])

    const copy = new ResourceManager([Turnstile])
    copy.restoreSessions([client.session])
    const chunks = [...manager.snapshot()]
    copy.install(chunks)
    expect([...copy.snapshot()]).toEqual(chunks)

    await turnstile.pass()
    expect(copy.stateHash()).not.toBe(manager.stateHash())

    copy.install([...manager.snapshot()])
    expect(copy.stateHash()).toBe(manager.stateHash())
  })

  it('is refused when the replica opens, if it does not name its state', () => {
    expect(() => new ResourceManager([Hidden])).toThrow(
      /HiddenStateMachine\.state must be a field that holds everything the handlers change/,
    )
  })
})
