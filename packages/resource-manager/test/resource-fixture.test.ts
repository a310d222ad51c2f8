import { Resource } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { Turnstile } from '../examples/turnstile.ts'
import { createFixture } from '../src/testing/index.ts'

class Next extends Command<number> {
  static readonly operation = 'next'
}

class IncompleteStateMachine extends StateMachine {
  readonly state = null

  configure(executor: Executor): void {
    // No snapshot reaches this variable.
    let last = 0
    executor.register(Next, () => ++last)
  }
}

class Incomplete extends Resource {
  static readonly type = 'incomplete'

  static stateMachine(): StateMachine {
    return new IncompleteStateMachine()
  }

  next(): Promise<number> {
    return this.submit(new Next())
  }
}

describe('createFixture', () => {
  it('gives each party a session of its own on one resource', async () => {
    const { parties } = await createFixture(Turnstile, 3)

    for (let count = 1; count <= 20; count++) expect(await parties[count % 3]!.resource.pass()).toBe(count)
    expect(new Set(parties.map(({ client }) => client.session)).size).toBe(3)
  })

  it('shows state that snapshots lose', async () => {
    const { resource } = (await createFixture(Incomplete)).parties[0]!
    for (let count = 1; count < 20; count++) await resource.next()

    expect(await resource.next()).toBeLessThan(20)
  })
})
