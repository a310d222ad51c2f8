import type { Configuration, Server } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import {
  areSame,
  withoutSecondVoter,
  withPromotionDeferred,
  withPromotions,
  withRole,
} from '../../src/membership/membership-goals.ts'

/**
 * `1` is a voter, `2l` a learner, `3l>voter` is to get a vote, `4v>removed` is to go, `5x` was given up; `'` marks a new
 * incarnation.
 */
function servers(...texts: readonly string[]): Server[] {
  return texts.map((text) => {
    const [, id, isNew, role, targetRole] = /^(\d+)('?)(l|v|x)?(?:>(\w+))?$/.exec(text)!
    const server: Server = {
      id: Number(id),
      incarnation: `${id}${isNew}`,
      host: `host${id}`,
      port: 5001,
      role: role === 'l' || role === 'x' ? 'learner' : 'voter',
      ...(role === 'x' ? { isPromotionDeferred: true } : {}),
    }
    return targetRole === undefined ? server : { ...server, targetRole: targetRole as NonNullable<Server['targetRole']> }
  })
}

describe('a change of members that is aborted', () => {
  it.each([
    { title: 'a joining member stays as a learner', present: servers('1', '2', '3l>voter'), after: servers('1', '2', '3x') },
    { title: 'members that were to go stay', present: servers('1', '2v>removed', '3l>voter'), after: servers('1', '2', '3x') },
    {
      title: 'a wiped member that was to come back leaves its place to its former directory',
      present: servers('1', '2', '3v>removed', "3'l>voter"),
      after: servers('1', '2', '3'),
    },
  ])('$title', ({ present, after }) => {
    const configuration: Configuration = { servers: present, settings: { leases: false } }
    expect(withPromotionDeferred(configuration)).toEqual(after)
  })
})

describe('deferred promotions', () => {
  it.each([
    { title: 'wait beside a single voter', present: servers('1', '2x'), after: servers('1', '2x') },
    { title: 'happen in pairs beside a single voter', present: servers('1', '2x', '3x'), after: servers('1', '2', '3') },
    { title: 'do not count a silent learner', present: servers('1', '2x', '9x'), after: servers('1', '2x', '9x') },
    { title: 'do not count a permanent learner', present: servers('1', '2x', '3l'), after: servers('1', '2x', '3l') },
    { title: 'leave a silent learner behind', present: servers('1', '9x', '2x', '3x'), after: servers('1', '9x', '2', '3') },
    { title: 'happen singly beside two voters', present: servers('1', '2', '3x'), after: servers('1', '2', '3') },
  ])('$title', ({ present, after }) => {
    expect(withPromotions(present, ({ id }) => id !== 9)).toEqual(after)
  })

  it.each([
    { title: 'a cluster shrinks to two voters', present: servers('1', '2', '3'), goal: servers('1', '2') },
    { title: 'the single voter is replaced', present: servers('1', '2x'), goal: servers('2') },
    { title: 'one of two voters is replaced', present: servers('1', '2'), goal: servers('1', '3') },
  ])('are not added when $title', ({ present, goal }) => {
    expect(withoutSecondVoter(goal, present)).toEqual(goal)
  })
})

describe('another role for a member', () => {
  it('is refused for unknown members, and for the last voter', () => {
    expect(() => withRole(servers('1', '2l'), { id: 3, role: 'voter' })).toThrow(/must be a member \(1, 2\)/)
    expect(() => withRole(servers('1', '2l'), { id: 1, role: 'removed' })).toThrow(/member 1 is the last voter/)
    expect(withRole(servers('1', '2l'), { id: 2, role: 'voter' })).toEqual(servers('1', '2'))
    expect(withRole(servers('1', '2l'), { id: 3, role: 'removed' })).toEqual(servers('1', '2l'))
  })

  it('cancels a deferred promotion if the new role is learner', () => {
    expect(withRole(servers('1', '2x'), { id: 2, role: 'learner' })).toEqual(servers('1', '2l'))
    expect(areSame(servers('1', '2x'), servers('1', '2l'))).toBe(false)
  })
})
