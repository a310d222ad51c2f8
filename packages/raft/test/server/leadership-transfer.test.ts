import { expect, it } from 'vitest'
import { LeadershipTransfer } from '../../src/server/leadership-transfer.ts'

/** The transfer of member 1, which leads two voters, on timers that the test fires. */
function createTransfer() {
  const servers = [1, 2].map((id) => ({ id, role: 'voter' }))
  const timers: { readonly at: number; readonly callback: () => void; isCancelled: boolean }[] = []
  const context = {
    monotonic: () => 1_000,
    nextTurn: () => undefined,
    timer: (at: number, callback: () => void) => {
      const timer = { at, callback, isCancelled: false }
      timers.push(timer)
      return { cancel: () => void (timer.isCancelled = true) }
    },
  }

  const core = { id: 1, role: 'leader', configuration: { servers } }
  const leadership = { pause: () => undefined }
  const transfer = new LeadershipTransfer(core as never, {} as never, leadership as never, context as never, (done) => done())
  return { transfer, timers }
}

const noLeader = { type: 'role', role: 'follower', leader: undefined } as never

it('a transfer of leadership fails after 30 seconds without a new leader, and the next one can succeed', async () => {
  const { transfer, timers } = createTransfer()

  const first = transfer.transferTo(2)
  for (const effect of [noLeader, noLeader]) transfer.roleChanged(effect)
  expect(timers.map(({ at }) => at)).toEqual([31_000])

  timers[0]!.callback()
  await expect(first).rejects.toMatchObject({ code: 'COPYCAT_INDETERMINATE', outcome: 'unknown' })

  const second = transfer.transferTo(2)
  transfer.roleChanged(noLeader)
  transfer.roleChanged({ type: 'role', role: 'follower', leader: 2 } as never)
  expect(await second).toBe(2)
  expect(timers[1]!.isCancelled).toBe(true)
})
