import { ManagerTag, operationHeaderBytes } from '@copycat/core/internal'
import type { Position } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { fireLateTimers } from '../src/late-timers.ts'
import type { ResourceTable } from '../src/table/resource-table.ts'

/** The units of work that a command of so many bytes grants to late timers: before it runs, and after it has set some. */
function workOf({
  length,
  timersSet,
  tag = ManagerTag.command,
}: {
  length: number
  timersSet: number
  tag?: number
}): readonly number[] {
  const granted: number[] = []
  const executor = { fireLate: (_: Position, work: number) => granted.push(Math.max(0, work)) }
  const resources = { get: () => ({ executor }) } as unknown as ResourceTable
  const bytes = new Uint8Array(operationHeaderBytes + length).fill(tag, 0, 1)
  for (const set of [undefined, timersSet]) fireLateTimers(resources, { bytes, start: 0, end: bytes.length }, {} as Position, set)

  return granted
}

describe('the late timers that a command fires', () => {
  it('do not depend on its size, because a large command takes long enough by itself', () => {
    expect(workOf({ length: 1_000_000, timersSet: 0 })).toEqual(workOf({ length: 10, timersSet: 0 }))
    expect(workOf({ length: 10, timersSet: 0 })).toEqual([64, 0])
  })

  it.each([1, 30, 1_000, 10_000])('are at least the %i that it has set, at two units each', (timersSet) => {
    const [before, after] = workOf({ length: 10, timersSet })
    expect(before! + after!).toBeGreaterThanOrEqual(2 * timersSet)
  })

  it('have a limit, however many it has set', () => {
    expect(workOf({ length: 10, timersSet: 1_000_000 })).toEqual([64, 25_000])
  })

  it('do not fire if the command is not for a resource', () => {
    expect(workOf({ length: 10, timersSet: 100, tag: ManagerTag.create })).toEqual([])
  })
})
