import { defaultLimits } from '@copycat/replicated-state'
import { noAlarms } from '@copycat/replicated-state/test/white-box'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { MemoryQuota } from '../../src/quotas/memory-quota.ts'
import { fake } from '../fake.ts'

/** Measures a state of these sizes during one snapshot, with a quota of 1,000 bytes. */
function measure(sizes: readonly number[], mayAbandon: boolean): { isWriting: boolean; usedBytes: number | undefined } {
  const turns: (() => void)[] = []
  const left = [...sizes]
  const memory = { isCountable: true, backgroundBytes: 0, count: () => ({ next: () => ({ done: true, value: left.shift() }) }) }
  const state = { memory, appliedBytes: 0, limits: defaultLimits, control: { alarms: noAlarms } }
  const snapshotter = {
    isWriting: true,
    handleMemoryCounted() {},
    freeMemory() {
      snapshotter.isWriting = !mayAbandon
      return mayAbandon
    },
  }

  const context = { monotonic: () => 0, nextTurn: (turn: () => void) => turns.push(turn) }
  let usedBytes: number | undefined
  const quota: MemoryQuota = new MemoryQuota(
    fake(state as object),
    fake(snapshotter),
    { context: fake(context), logger: silentLogger },
    // The alarms are decided in `onCounted`, so only what is used by then matters.
    { smallest: () => ({ member: 1, bytes: 1_000 }), isLeader: () => true, onCounted: () => void (usedBytes = quota.usedBytes) },
  )

  while (left.length > 0) {
    quota.check()
    turns.shift()!()
  }

  return { isWriting: snapshotter.isWriting, usedBytes }
}

it.each([
  ['counts by half', [880, 500, 700], true, { isWriting: true, usedBytes: 890 }],
  ['is freed before it causes the alarm of all resources', [880, 500, 800], true, { isWriting: false, usedBytes: 800 }],
  ['still counts if the snapshot must finish', [880, 500, 800], false, { isWriting: true, usedBytes: 990 }],
  ['is kept if the state alone causes that alarm', [880, 500, 960], true, { isWriting: true, usedBytes: 1_150 }],
])('data that is deleted during a snapshot %s', (_, sizes, mayAbandon, expected) => {
  expect(measure(sizes, mayAbandon)).toEqual(expected)
})
