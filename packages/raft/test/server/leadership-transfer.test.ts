import { expect, it } from 'vitest'
import { LeadershipTransfer } from '../../src/server/leadership-transfer.ts'

const now = 1_000
const timeout = 30_000

/** The transfer of member 1, which leads two voters, on timers that the test fires. */
function createTransfer() {
  const servers = [1, 2].map((id) => ({ id, role: 'voter' }))
  const timers: { readonly at: number; readonly callback: () => void; isCancelled: boolean }[] = []
  const context = {
    monotonic: () => now,
    nextTurn: () => undefined,
    timer: (at: number, callback: () => void) => {
      const timer = { at, callback, isCancelled: false }
      timers.push(timer)
      return { cancel: () => void (timer.isCancelled = true) }
    },
  }

  const core = { id: 1, role: 'leader', configuration: { servers } }
  const leadership = { pause: () => undefined }
  const driver = {}
  const flushHash = (done: () => void): void => done()
  const fakes = [core, driver, leadership, context, flushHash] as unknown as ConstructorParameters<typeof LeadershipTransfer>

  return { transfer: new LeadershipTransfer(...fakes), timers }
}

const following = (leader: number | undefined) => ({ type: 'role', role: 'follower', leader }) as never
const noLeader = following(undefined)

it('a transfer of leadership fails after 30 seconds without a new leader, and the next one can succeed', async () => {
  const { transfer, timers } = createTransfer()

  // Only the first of two elections without a winner starts a timer.
  const first = transfer.transferTo(2)
  transfer.roleChanged(noLeader)
  transfer.roleChanged(noLeader)
  expect(timers.map(({ at }) => at)).toEqual([now + timeout])

  timers[0]!.callback()
  await expect(first).rejects.toMatchObject({ code: 'COPYCAT_INDETERMINATE', outcome: 'unknown' })

  const second = transfer.transferTo(2)
  transfer.roleChanged(noLeader)
  transfer.roleChanged(following(2))
  expect(await second).toBe(2)
  expect(timers[1]!.isCancelled).toBe(true)
})
