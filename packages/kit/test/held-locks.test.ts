import { expect, it } from 'vitest'
import { heldLocks, noteLock, trackLocks, underLock } from '../src/index.ts'

const lockAt = (path: string) => ({ path, giveUp: () => undefined })
const paths = () => heldLocks().map(({ path }) => path)

it('knows a handle from when any branch takes it until it ends', async () => {
  await trackLocks(async () => {
    const handle = await Promise.resolve().then(() => noteLock(lockAt('/a')))
    expect(paths()).toEqual(['/a'])

    handle.close()
    expect(paths()).toEqual([])
  })
})

it("knows a callback's lock only in that callback, and only while it runs", async () => {
  await trackLocks(async () => {
    const ended = Promise.withResolvers<void>()
    const callback = underLock(lockAt('/a'), () => ({ inside: paths(), later: ended.promise.then(paths) }))
    const beside = paths()
    const { inside, later } = await callback
    ended.resolve()

    expect({ inside, beside, later: await later }).toEqual({ inside: ['/a'], beside: [], later: [] })
  })
})

it('keeps the locks of inner and of untracked code apart', () => {
  noteLock(lockAt('/untracked'))

  trackLocks(() => {
    trackLocks(() => noteLock(lockAt('/inner')))
    expect(paths()).toEqual([])
  })
})
