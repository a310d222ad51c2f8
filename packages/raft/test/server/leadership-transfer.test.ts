import { expect, it } from 'vitest'
import { LeadershipTransfer } from '../../src/server/leadership-transfer.ts'

it('a transfer of leadership ends when no new leader is found', async () => {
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
  const vacant = { type: 'role', role: 'follower', leader: undefined } as never

  const inVain = transfer.transferTo(2)
  for (const effect of [vacant, vacant]) transfer.roleChanged(effect)
  expect(timers.map(({ at }) => at)).toEqual([31_000])

  timers[0]!.callback()
  await expect(inVain).rejects.toMatchObject({ code: 'COPYCAT_INDETERMINATE', outcome: 'unknown' })

  const late = transfer.transferTo(2)
  transfer.roleChanged(vacant)
  transfer.roleChanged({ type: 'role', role: 'follower', leader: 2 } as never)
  expect(await late).toBe(2)
  expect(timers[1]!.isCancelled).toBe(true)
})
