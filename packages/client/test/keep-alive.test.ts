import { describe, expect, it } from 'vitest'
import { KeepAlive } from '../src/keep-alive.ts'
import { VirtualContext } from './virtual-context.ts'

describe('KeepAlive', () => {
  it('sends the next keep-alive only after the answer, and sets no timer before', async () => {
    const context = new VirtualContext()
    const answers: (() => void)[] = []
    let renewedAt = context.monotonic()
    const keepAlive = new KeepAlive(context, 900, {
      age: () => context.monotonic() - renewedAt,
      hasUnacknowledged: () => false,
      send: () =>
        new Promise((resolve) => {
          answers.push(resolve)
        }),
    })

    keepAlive.start()
    await context.advance(299)
    expect(answers).toHaveLength(0)

    await context.advance(1)
    expect(answers).toHaveLength(1)
    expect(context.timerCount).toBe(0)

    // The answer did not renew the session, so the next keep-alive comes soon.
    answers[0]!()
    await context.advance(30)
    expect(answers).toHaveLength(2)

    renewedAt = context.monotonic()
    answers[1]!()
    await context.advance(299)
    expect(answers).toHaveLength(2)

    await context.advance(1)
    expect(answers).toHaveLength(3)

    keepAlive.stop()
    answers[2]!()
    await context.settle()
    expect(context.timerCount).toBe(0)
  })
})
