import type { MemberId } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import type { CheckPorts } from '../../../src/simulator/checks/check-ports.ts'
import { EventChecks } from '../../../src/simulator/checks/events.ts'
import type { ServerView } from '../../../src/simulator/checks/server-view.ts'

/** The checks of events, with the violations that they report. */
function start(): {
  publish(member: MemberId, index: number, content: number): void
  restored(member: MemberId, index: number): void
  broken: string[]
} {
  const broken: string[] = []
  const checks = new EventChecks({ fail: (invariant: string) => void broken.push(invariant) } as unknown as CheckPorts)
  const view = (id: MemberId): ServerView => ({ server: { id } }) as unknown as ServerView
  return {
    broken,
    publish: (member, index, content) =>
      checks.published(view(member), { type: 'published', member, session: 5, index, event: Uint8Array.of(content) }),
    restored: (member, index) => checks.restored(view(member), index),
  }
}

describe('EventChecks', () => {
  it('accept servers that publish the same events at different times, and again after a restart', () => {
    const { publish, restored, broken } = start()

    for (const [index, content] of [
      [3, 1],
      [3, 2],
      [5, 3],
    ] as const)
      publish(1, index, content)

    publish(2, 3, 1)
    restored(1, 0)
    publish(1, 3, 1)
    publish(1, 3, 2)

    expect(broken).toEqual([])
  })

  it('accept a server that goes on from a snapshot, and find an event that it misses', () => {
    const { publish, restored, broken } = start()
    for (const index of [3, 4, 5, 6]) publish(1, index, index)
    restored(2, 4)
    publish(2, 5, 5)
    expect(broken).toEqual([])

    restored(3, 4)
    publish(3, 6, 6)
    expect(broken).toEqual(['state-machine-safety'])
  })

  it.each([
    ['another content', 5, 4],
    ['another index', 6, 3],
  ])('find %s', (_, index, content) => {
    const { publish, broken } = start()

    publish(1, 5, 3)
    publish(2, index, content)

    expect(broken).toEqual(['state-machine-safety'])
  })
})
