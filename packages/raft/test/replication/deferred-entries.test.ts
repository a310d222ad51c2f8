import { VirtualTime } from '@copycat-tooling/virtual-time'
import { describe, expect, it, vi } from 'vitest'
import { DeferredEntries } from '../../src/replication/deferred-entries.ts'

function deferEntry({ isCommitting = false } = {}) {
  const time = VirtualTime.ofTest()
  const log = { isCommitting }
  const deferred = new DeferredEntries(time.context, () => log.isCommitting)

  const append = vi.fn<() => void>()
  const waiting = deferred.add(append)
  return { time, log, deferred, append, waiting }
}

describe('A deferred entry', () => {
  it('is appended by a flush, and not again later', async () => {
    const { time, deferred, append } = deferEntry()

    deferred.flush()
    expect(append).toHaveBeenCalledOnce()

    await time.sleep(1_000)
    expect(append).toHaveBeenCalledOnce()
  })

  it('is appended when the log has been quiet for 100 ms, even if others were deferred meanwhile', async () => {
    const { time, deferred, append } = deferEntry()

    await time.sleep(90)
    deferred.add(() => {})
    expect(append).not.toHaveBeenCalled()

    await time.sleep(20)
    expect(append).toHaveBeenCalledOnce()
  })

  it('waits for a slow commit, and for the quiet time after it', async () => {
    const { time, log, append } = deferEntry({ isCommitting: true })
    await time.sleep(450)

    log.isCommitting = false
    await time.sleep(90)
    expect(append).not.toHaveBeenCalled()

    await time.sleep(110)
    expect(append).toHaveBeenCalledOnce()
  })

  it('can be cancelled', () => {
    const { deferred, append, waiting } = deferEntry()

    waiting.cancel()
    deferred.flush()

    expect(append).not.toHaveBeenCalled()
  })

  it('does not come back with later entries once it was dropped', async () => {
    const { time, deferred, append } = deferEntry()
    const appendLater = vi.fn<() => void>()

    deferred.clear()
    deferred.add(appendLater)
    await time.sleep(1_000)

    expect(append).not.toHaveBeenCalled()
    expect(appendLater).toHaveBeenCalledOnce()
  })
})
