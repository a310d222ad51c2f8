import type { Configuration } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import { assignId } from '../../src/membership/assigned-ids.ts'

const memberOf = (id: number, host = `box${id}`): { id: number; host: string; port: number } => ({ id, host, port: 5001 })

function configurationOf(
  members: number[],
  { removedIds = [], assigned = [] }: { removedIds?: number[]; assigned?: number[] } = {},
): Configuration {
  return {
    servers: members.map((id) => ({ ...memberOf(id), incarnation: `${id}`, role: 'voter' })),
    removedIds,
    settings: { leases: false, assignedIds: assigned.map((id) => memberOf(id)) },
  }
}

describe('assignId', () => {
  it.each([
    ['the next id', configurationOf([1]), 'new', 2, [memberOf(2, 'new')]],
    [
      'no id that is waiting for its machine',
      configurationOf([1], { assigned: [2] }),
      'new',
      3,
      [memberOf(2), memberOf(3, 'new')],
    ],
    [
      'no id that was removed, not even at its address',
      configurationOf([1], { removedIds: [2], assigned: [2] }),
      'box2',
      3,
      [memberOf(3, 'box2')],
    ],
    [
      'the same id to a machine that asks again',
      configurationOf([1], { assigned: [2, 3] }),
      'box2',
      2,
      [memberOf(2), memberOf(3)],
    ],
    ['the id of the member at the same address', configurationOf([1, 2, 3], { assigned: [3] }), 'BOX1', 1, []],
  ])('gives %s', (_title, configuration, host, id, assignedIds) => {
    expect(assignId(configuration, configuration.servers, { host, port: 5001 })).toEqual({ id, assignedIds })
  })

  it('does not give the id of a member that has moved to a machine at its former address', () => {
    expect(assignId(configurationOf([1]), [memberOf(1, 'moved')], memberOf(1)).id).toBe(2)
  })

  it('remembers few assignments, but never repeats an id', () => {
    let configuration = configurationOf([1])

    for (let expected = 2; expected < 100; expected++) {
      const { id, assignedIds } = assignId(configuration, configuration.servers, memberOf(expected))
      expect(id).toBe(expected)
      configuration = { ...configuration, settings: { leases: false, assignedIds } }
    }

    expect(configuration.settings.assignedIds).toHaveLength(16)
  })
})
