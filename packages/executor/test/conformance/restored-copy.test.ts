import { Command } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type Executor, StateMachine, VersionedMap } from '@copycat/state-machine'
import { expect, it } from 'vitest'
import { runCase, stateMachineCases } from '../../src/conformance/cases.ts'

class IsCurrent extends Command<boolean> {
  static readonly operation = 'isCurrent'
}

class Players extends StateMachine {
  readonly state = { all: new VersionedMap<object>(), current: undefined as unknown }

  configure(executor: Executor): void {
    executor.register(IsCurrent, () => {
      const { state } = this
      if (state.all.size === 0) state.all.set('ada', {})
      state.current ??= state.all.get('ada')
      return state.current === state.all.get('ada')
    })
  }
}

it('the suite finds a handler that depends on the identity of a stored object', () => {
  const onCopy = stateMachineCases.find(({ name }) => name.includes('on a copy'))!
  const setup = { create: () => new Players(), operation: () => new IsCurrent(), probes: [], serializer: new Serializer() }

  expect(() => runCase(onCopy, { ...setup, logs: 1, entries: 50, seed: 1 })).toThrow('different result or event on a copy')
})
