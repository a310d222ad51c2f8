import { Resource } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { expect, it } from 'vitest'
import { openCluster } from './clusters.ts'

class Next extends Command<number> {
  static readonly operation = 'next'
}

function ticketsWith(initial: () => unknown) {
  class Tickets extends StateMachine {
    readonly state = { openedAt: initial() }
    // The declaration is wrong, which only the copy can show.
    static readonly privateFieldsAreCaches = true
    #last = 0

    configure(executor: Executor): void {
      executor.register(Next, () => ++this.#last)
    }
  }

  return class extends Resource {
    static readonly type = 'tickets'
    static readonly stateMachine = (): StateMachine => new Tickets()

    next(): Promise<number> {
      return this.submit(new Next())
    }
  }
}

it.each([
  ['Date.now()', () => Date.now()],
  ['new Date()', () => new Date()],
  ['Temporal.Now.plainDateISO()', () => Temporal.Now.plainDateISO().toString()],
  ['Temporal.Now.instant()', () => Temporal.Now.instant().round('hour')],
  ['Math.random()', () => Math.random()],
])('an initial value of %s is rejected at the start, with its path', async (_, initial) => {
  await expect(openCluster(1, () => [ticketsWith(initial)], { checkDeterminism: true })).rejects.toThrow(
    'Tickets.state.openedAt must have the same initial value',
  )
})

it('a command fails if a copy of its resource that was restored from a snapshot answers differently', async () => {
  const type = ticketsWith(() => new Date(0))
  const { replicas } = await openCluster(1, () => [type], { checkDeterminism: true })
  const tickets = await replicas[0]!.create('/tickets', type)

  expect(await tickets.next()).toBe(1)
  await expect(tickets.next()).rejects.toThrow('produced a different result or event on a copy of Tickets')
})
