import { copycatCode } from '@copycat/state-machine/runtime'
import { expect, it } from 'vitest'
import { ControlState } from '../src/control-state.ts'
import { encodeControlRecord } from '../src/entries/control-record.ts'

const newState = (): ControlState => new ControlState({ activate() {} } as never)

function activate(state: ControlState, revision: number, index: number): void {
  const active = new Map([[copycatCode.type, { revision, operations: new Map() }]])
  state.apply(encodeControlRecord({ kind: 'capabilities', active }), index)
}

it('remembers at which index the cluster switched to a revision, also in a snapshot', () => {
  const state = newState()
  activate(state, 1, 2)
  expect(state.switchedAtIndex(2)).toBe(Infinity)

  activate(state, 2, 70)
  const restarted = newState()
  restarted.install(state.snapshot())

  expect(restarted.switchedAtIndex(2)).toBe(70)
})

it('has switched at index 0 if it began with the revision', () => {
  const state = newState()

  activate(state, 2, 2)

  expect(state.switchedAtIndex(2)).toBe(0)
})
