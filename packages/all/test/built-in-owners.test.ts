import { StateMachineExecutor } from '@copycat/executor'
import { expect, it } from 'vitest'
import { allResources } from '../src/index.ts'

it("no built-in resource is asked for its owners at a session's end, which would change its cost and its replay", () => {
  const asked = allResources.filter((type) => new StateMachineExecutor(type.stateMachine()).hooks.listsOwners)

  expect(asked.map(({ type }) => type)).toEqual([])
})
