import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { defaultLimits } from '@copycat/replicated-state'
import { noAlarms } from '@copycat/replicated-state/test/white-box'
import type { AccountVisitor, MemoryAccount, MemoryCount } from '@copycat/state-machine/runtime'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { MemoryQuota } from '../../src/quotas/memory-quota.ts'
import { fake } from '../fake.ts'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

/** A quota that has measured one large resource, to which nothing else refers. */
function measureResource(): { quota: MemoryQuota; resources: WeakRef<object>[] } {
  const resources: WeakRef<object>[] = []
  function* count(_isShort: boolean, visit: AccountVisitor): MemoryCount {
    const resource = fake<MemoryAccount>({ id: 1, evictsOverQuota: true })
    resources.push(new WeakRef(resource))
    visit(resource, 500)
    yield
    return 500
  }

  const turns: (() => void)[] = []
  const context = { monotonic: () => 0, nextTurn: (turn: () => void) => turns.push(turn) }
  const memory = { isCountable: true, backgroundBytes: 0, count }
  const state = { memory, appliedBytes: 0, limits: defaultLimits, control: { alarms: noAlarms } }
  const quota = new MemoryQuota(
    fake(state as object),
    fake({ isWriting: false, handleMemoryCounted() {} }),
    { context: fake(context), logger: silentLogger },
    { smallest: () => ({ member: 1, bytes: 1_000 }), isLeader: () => false, onCounted() {} },
  )

  quota.check()
  turns.shift()!()
  return { quota, resources }
}

it('the memory quota keeps no resource of a state that a snapshot replaces', async () => {
  const { quota, resources } = measureResource()

  quota.stateDropped()
  // A weak reference holds its target until the turn ends.
  await setImmediate()
  collectGarbage()

  expect(resources.map((resource) => resource.deref())).toEqual([undefined])
  expect(quota.usedBytes).toBe(500)
})
