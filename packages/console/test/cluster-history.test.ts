import { expect, it } from 'vitest'
import { ClusterHistory, maxPoints } from '../src/cluster-history.ts'
import type { ClusterView } from '../src/cluster-view.ts'

function view(at: number, changes: Partial<ClusterView>): ClusterView {
  const lists = { members: [], problems: [], slow: [] }
  return { at, term: 1, isAnswering: true, canWrite: true, commitIndex: 0, sessions: 0, ...lists, ...changes }
}

it('a rate needs two samples that are close together', () => {
  const history = new ClusterHistory()

  expect(history.add(view(1_000, { commitIndex: 100 }), undefined)).toEqual({ at: 1_000 })
  expect(history.add(view(1_500, { commitIndex: 150 }), 3)).toEqual({ at: 1_500, rate: 100, latency: 3 })
  expect(history.add(view(60_000, { commitIndex: 900 }), undefined)).toEqual({ at: 60_000 })
  expect(history.view.points).toEqual([{ at: 60_000 }])
})

it('a change of the leader is noted when it is seen, and so is its absence', () => {
  const history = new ClusterHistory()

  history.add(view(1, { leader: 1 }), undefined)
  history.add(view(2, { leader: 1 }), undefined)
  history.add(view(3, { term: 2 }), undefined)
  history.add(view(4, { term: 3 }), undefined)
  history.add(view(5, { term: 3, leader: 2 }), undefined)
  history.add(view(6, { term: 4, leader: 2 }), undefined)

  expect(history.view.changes).toEqual([
    { at: 6, term: 4, leader: 2 },
    { at: 5, term: 3, leader: 2 },
    { at: 3, term: 2 },
    { at: 1, term: 1, leader: 1 },
  ])
})

it('claims neither a rate nor the loss of the leader while no member answers', () => {
  const history = new ClusterHistory()

  history.add(view(1_000, { leader: 1, commitIndex: 100 }), undefined)
  history.add(view(2_000, { isAnswering: false, commitIndex: 100 }), undefined)
  history.add(view(3_000, { leader: 1, commitIndex: 900 }), undefined)

  expect(history.view).toEqual({
    points: [{ at: 1_000 }, { at: 2_000 }, { at: 3_000 }],
    changes: [{ at: 1_000, term: 1, leader: 1 }],
  })
})

it('only the last minutes are kept', () => {
  const history = new ClusterHistory()

  for (let at = 0; at < maxPoints + 5; at++) history.add(view(at, {}), undefined)

  expect(history.view.points).toHaveLength(maxPoints)
  expect(history.view.points[0]!.at).toBe(5)
})

it('takes the commit index that restarted members catch up on for no load', () => {
  const history = new ClusterHistory()
  const indexes = [
    [9_000, true],
    [0, false],
    [5_000, false],
    [9_001, true],
    [9_011, true],
  ] as const

  const points = indexes.map(([commitIndex, canWrite], at) => history.add(view(at * 1_000, { commitIndex, canWrite }), undefined))

  expect(points.map(({ rate }) => rate)).toEqual([undefined, 0, undefined, undefined, 10])
})
