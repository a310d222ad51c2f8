import { expect, it } from 'vitest'
import { type MemberCode, describeMissingTypes } from '../../src/upgrades/common-capabilities.ts'

function member(id: number, ...types: string[]): MemberCode {
  const code = new Map(types.map((type) => [type, { revision: 1, operations: new Map<string, number>() }]))
  return { id, code, isConnected: true, isOutdated: false }
}

it('reports all types that the same members lack in one sentence', () => {
  const members = [member(1, 'a/1', 'b/1', 'c/1', 'd/1'), member(2, 'a/1', 'b/1', 'c/1'), member(3, 'a/1')]

  expect(describeMissingTypes(members)).toEqual([
    'the types b/1, c/1 are not in the `resources` of member 3, so no such resource can be created yet',
    'the type d/1 is not in the `resources` of member 2 and member 3, so no such resource can be created yet',
  ])
})
