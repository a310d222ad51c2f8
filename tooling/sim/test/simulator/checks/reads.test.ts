import type { Consistency } from '@copycat/protocol'
import { describe, expect, it } from 'vitest'
import type { CheckPorts } from '../../../src/simulator/checks/check-ports.ts'
import { ReadChecks } from '../../../src/simulator/checks/reads.ts'
import type { ServerView } from '../../../src/simulator/checks/server-view.ts'
import { appendEntries } from './watched-cluster.ts'

/** The checks of reads with three servers. Member 1 leads term 1. */
class Scene {
  now = 1_000
  readonly broken: string[] = []
  readonly cores = [1, 2, 3].map((id) => ({ role: id === 1 ? 'leader' : 'follower', currentTerm: 1, commitIndex: 0 }))
  readonly views = this.cores.map(
    (core, at) => ({ core, server: { id: at + 1, process: { clock: { monotonic: () => this.now } } } }) as unknown as ServerView,
  )
  readonly checks = new ReadChecks({
    memberIds: [1, 2, 3],
    view: (id: number) => this.views[id - 1]!,
    fail: (invariant: string) => void this.broken.push(invariant),
  } as unknown as CheckPorts)

  hears(member: number, commitIndex: number, term = 1): void {
    this.checks.received(this.views[member - 1]!, {
      type: 'receive',
      member,
      from: 'initial1',
      message: appendEntries({ term, commitIndex }),
    })
  }

  answers(member: number, consistency: Consistency, through: number, maxStaleness = 500): readonly string[] {
    this.checks.answered(this.views[member - 1]!, { type: 'answered', member, consistency, through, maxStaleness })
    return this.broken.splice(0)
  }
}

describe('the checks of reads', () => {
  it('report a server that has not heard the leader within the allowed staleness', () => {
    const scene = new Scene()
    expect(scene.answers(2, 'SERIALIZABLE', 5)).toEqual(['bounded-staleness'])

    scene.hears(2, 5)
    scene.now += 500
    expect(scene.answers(2, 'SERIALIZABLE', 5)).toEqual([])

    scene.now += 30
    expect(scene.answers(2, 'SERIALIZABLE', 5)).toEqual(['bounded-staleness'])
    expect(scene.answers(2, 'SERIALIZABLE', 5, 1_000)).toEqual([])
    expect(scene.answers(2, 'SERIALIZABLE', 5, Infinity)).toEqual([])
  })

  it('report a server that has not applied the committed entries, and ignore leaders of older terms', () => {
    const scene = new Scene()
    scene.hears(2, 5)
    expect(scene.answers(2, 'SERIALIZABLE', 4)).toEqual(['bounded-staleness'])

    scene.cores[2]!.currentTerm = 2
    scene.hears(3, 5, 1)
    expect(scene.answers(3, 'SERIALIZABLE', 5)).toEqual(['bounded-staleness'])
  })

  it('forget what a server heard before a restart', () => {
    const scene = new Scene()

    scene.hears(2, 5)
    scene.checks.ended(scene.views[1]!)

    expect(scene.answers(2, 'SERIALIZABLE', 5)).toEqual(['bounded-staleness'])
  })

  it('report a leader that has not applied its committed entries', () => {
    const scene = new Scene()

    scene.cores[0]!.commitIndex = 7

    expect(scene.answers(1, 'SERIALIZABLE', 6)).toEqual(['bounded-staleness'])
    expect(scene.answers(1, 'SERIALIZABLE', 7)).toEqual([])
  })

  it('report a read under a lease while another server leads a later term', () => {
    const scene = new Scene()
    expect(scene.answers(1, 'LINEARIZABLE_LEASE', 7)).toEqual([])

    Object.assign(scene.cores[1]!, { role: 'leader', currentTerm: 2 })
    expect(scene.answers(1, 'LINEARIZABLE_LEASE', 7)).toEqual(['leader-lease'])
  })

  it('report a read under a lease that misses an acknowledged entry', () => {
    const scene = new Scene()

    scene.checks.acknowledged(8)

    expect(scene.answers(1, 'LINEARIZABLE_LEASE', 7)).toEqual(['leader-lease'])
    expect(scene.answers(1, 'LINEARIZABLE_LEASE', 8)).toEqual([])
  })
})
