// @module-tag lengthy
import { silentLogger } from '@copycat/utils'
import { shareState } from '@copycat/utils/internal'
import { expect, it, onTestFinished, vi } from 'vitest'
import * as ownCopy from '../src/drain-on-signals.ts'

it('the process exits only after the drains of all copies of the package', { tags: ['heavy'] }, async () => {
  // The query makes this a module of its own.
  const specifier = '../src/drain-on-signals.ts?copy'
  const otherCopy = (await import(specifier)) as typeof ownCopy

  // A drain of an earlier test in this process still counts for a moment.
  await expect.poll(() => shareState('drains', { inFlight: 0 }).inFlight, { timeout: 10_000 }).toBe(0)

  const exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never)
  onTestFinished(() => exit.mockRestore())
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())

  const drainSlowly = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 8_000))
  const quick = ownCopy.drainOnSignals({ drain: () => Promise.resolve() }, { logger: silentLogger })
  const slow = otherCopy.drainOnSignals({ drain: drainSlowly }, { logger: silentLogger })
  onTestFinished(() => quick.close())
  onTestFinished(() => slow.close())

  process.emit('SIGTERM', 'SIGTERM')
  await vi.advanceTimersByTimeAsync(7_000)
  expect(exit).not.toHaveBeenCalled()

  await vi.advanceTimersByTimeAsync(7_000)
  expect(exit).toHaveBeenCalledOnce()
})
