import type { Configuration, Server } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import {
  areSame,
  withoutSecondVoter,
  withPromotionDeferred,
  withPromotions,
  withRole,
} from '../../src/membership/membership-goals.ts'

function voter(id: number, rest: Partial<Server> = {}): Server {
  return { id, incarnation: `${id}`, host: `host${id}`, port: 5001, role: 'voter', ...rest }
}

const learner = (id: number): Server => voter(id, { role: 'learner' })
const joining = (id: number): Server => ({ ...learner(id), targetRole: 'voter' })
const deferred = (id: number): Server => ({ ...learner(id), isPromotionDeferred: true })
const leaving = (id: number): Server => voter(id, { targetRole: 'removed' })

/** The id of a member that does not respond. */
const silent = 9

describe('a change of members that is aborted', () => {
  it.each([
    {
      title: 'a joining member stays as a learner',
      present: [voter(1), voter(2), joining(3)],
      after: [voter(1), voter(2), deferred(3)],
    },
    {
      title: 'members that were to go stay',
      present: [voter(1), leaving(2), joining(3)],
      after: [voter(1), voter(2), deferred(3)],
    },
    {
      title: 'a wiped member that was to come back leaves its place to its former directory',
      present: [voter(1), voter(2), leaving(3), { ...joining(3), incarnation: 'wiped' }],
      after: [voter(1), voter(2), voter(3)],
    },
  ])('$title', ({ present, after }) => {
    const configuration: Configuration = { servers: present, settings: { leases: false } }
    expect(withPromotionDeferred(configuration)).toEqual(after)
  })
})

describe('deferred promotions', () => {
  it.each([
    { title: 'wait beside a single voter', present: [voter(1), deferred(2)], after: [voter(1), deferred(2)] },
    {
      title: 'happen in pairs beside a single voter',
      present: [voter(1), deferred(2), deferred(3)],
      after: [voter(1), voter(2), voter(3)],
    },
    {
      title: 'do not count a silent learner',
      present: [voter(1), deferred(2), deferred(silent)],
      after: [voter(1), deferred(2), deferred(silent)],
    },
    {
      title: 'do not count a permanent learner',
      present: [voter(1), deferred(2), learner(3)],
      after: [voter(1), deferred(2), learner(3)],
    },
    {
      title: 'leave a silent learner behind',
      present: [voter(1), deferred(silent), deferred(2), deferred(3)],
      after: [voter(1), deferred(silent), voter(2), voter(3)],
    },
    {
      title: 'happen singly beside two voters',
      present: [voter(1), voter(2), deferred(3)],
      after: [voter(1), voter(2), voter(3)],
    },
  ])('$title', ({ present, after }) => {
    expect(withPromotions(present, ({ id }) => id !== silent)).toEqual(after)
  })

  it.each([
    { title: 'a cluster shrinks to two voters', present: [voter(1), voter(2), voter(3)], goal: [voter(1), voter(2)] },
    { title: 'the single voter is replaced', present: [voter(1), deferred(2)], goal: [voter(2)] },
    { title: 'one of two voters is replaced', present: [voter(1), voter(2)], goal: [voter(1), voter(3)] },
  ])('are not added when $title', ({ present, goal }) => {
    expect(withoutSecondVoter(goal, present)).toEqual(goal)
  })
})

describe('another role for a member', () => {
  it('is refused for unknown members, and for the last voter', () => {
    expect(() => withRole([voter(1), learner(2)], { id: 3, role: 'voter' })).toThrow(/must be a member \(1, 2\)/)
    expect(() => withRole([voter(1), learner(2)], { id: 1, role: 'removed' })).toThrow(/member 1 is the last voter/)
    expect(withRole([voter(1), learner(2)], { id: 2, role: 'voter' })).toEqual([voter(1), voter(2)])
    expect(withRole([voter(1), learner(2)], { id: 3, role: 'removed' })).toEqual([voter(1), learner(2)])
  })

  it('cancels a deferred promotion if the new role is learner', () => {
    expect(withRole([voter(1), deferred(2)], { id: 2, role: 'learner' })).toEqual([voter(1), learner(2)])
    expect(areSame([voter(1), deferred(2)], [voter(1), learner(2)])).toBe(false)
  })
})
