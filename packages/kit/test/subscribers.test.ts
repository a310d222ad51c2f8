import { testStateMachine, type TestRunner } from '@copycat/executor/conformance'
import { StateMachineTester } from '@copycat/executor/testing'
import { type ClientSession, type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { EventType } from '@copycat/core'
import { Subscribe, Unsubscribe } from '@copycat/core/internal'
import { Subscribers } from '../src/subscribers.ts'
import { defineCommand, noResult, textField } from '../src/index.ts'

const said = new EventType<string>('said')
const Say = defineCommand('say', { topic: textField, words: textField }, noResult)

class TalkStateMachine extends StateMachine {
  readonly subscribers = new Subscribers()

  configure(executor: Executor): void {
    this.subscribers.configure(executor)
    executor.register(Say, ({ operation: { input } }) => this.subscribers.publish(said.of(input.words), input.topic))
  }

  override onClose(session: ClientSession): void {
    this.subscribers.end(session)
  }

  snapshot(): Iterable<Uint8Array> {
    return this.subscribers.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.subscribers.install(chunks)
  }
}

describe('Subscribers', () => {
  it('publish in the order of sessions, also after a snapshot; equal states give equal snapshots', () => {
    const ordered = new StateMachineTester(new TalkStateMachine())
    const reversed = new StateMachineTester(new TalkStateMachine())
    const sessions = [ordered, reversed].map((tester) => [tester.register(), tester.register(), tester.register()] as const)
    const [a, b] = sessions[0]!
    const [c, d] = sessions[1]!

    a.submit(new Subscribe({ id: 1, topic: '' }))
    b.submit(new Subscribe({ id: 1, topic: 'news' }))
    b.submit(new Subscribe({ id: 2, topic: 'news' }))

    d.submit(new Subscribe({ id: 2, topic: 'news' }))
    d.submit(new Subscribe({ id: 1, topic: 'weather' }))
    d.submit(new Subscribe({ id: 1, topic: 'news' }))
    c.submit(new Subscribe({ id: 1, topic: '' }))
    expect([...ordered.machine.snapshot()]).toEqual([...reversed.machine.snapshot()])

    const restored = new StateMachineTester(new TalkStateMachine(), { snapshot: reversed.snapshot() })
    restored.session(d.id).submit(new Unsubscribe(1))
    restored.session(d.id).submit(new Say({ topic: 'news', words: 'x' }))
    expect(restored.session(d.id).events).toEqual([['said', 'x']])

    restored.session(d.id).submit(new Unsubscribe(2))
    restored.session(d.id).submit(new Unsubscribe(9))
    restored.session(c.id).submit(new Say({ topic: 'news', words: 'y' }))
    expect(restored.session(d.id).events).toHaveLength(1)
    expect(restored.session(c.id).events).toHaveLength(2)

    restored.expire(restored.session(c.id))
    expect(restored.machine.subscribers.has()).toBe(false)
  })
})

describe('the conformance suite', () => {
  function checkClassThatListsFrom(revision: number): Promise<void> {
    class Machine extends TalkStateMachine {
      #executor!: Executor

      override configure(executor: Executor): void {
        super.configure(executor)
        this.#executor = executor
      }

      override owningSessions(): Iterable<number> {
        return this.#executor.revision >= revision ? this.subscribers.owningSessions() : []
      }
    }

    const cases = new Map<string, () => Promise<void>>()
    const test: TestRunner = { describe: (_, body) => body(), it: (name, body) => cases.set(name, body) }
    testStateMachine({ test, create: () => new Machine(), operation: () => new Say({ topic: '', words: '' }), probes: [] })

    const [, run] = [...cases].find(([name]) => name.includes('Subscribers'))!
    return run()
  }

  it('finds a class that never lists its subscribers', async () => {
    await expect(checkClassThatListsFrom(Infinity)).rejects.toThrow('must include subscribers.owningSessions()')
  })

  it.each([1, 2])('accepts a class that lists them from revision %i on', async (revision) => {
    await expect(checkClassThatListsFrom(revision)).resolves.toBeUndefined()
  })
})
