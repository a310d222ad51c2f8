import { channel } from 'node:diagnostics_channel'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { ClientStall } from '../src/stall-watch.ts'
import type { ClientCore } from '../src/internal.ts'
import { ScriptedCluster } from './scripted-cluster.ts'
import type { VirtualContext } from './virtual-context.ts'

async function close(client: ClientCore, context: VirtualContext): Promise<void> {
  const closing = client.close()
  await context.advance(2_000)
  await closing
}

describe('a client whose event loop is blocked', () => {
  it('reports the stall to listeners, logger and diagnostics channel, at most once a second', async () => {
    const cluster = new ScriptedCluster()
    const warnings: string[] = []
    const client = await cluster.client({ stallThreshold: 200, logger: { ...silentLogger, warn: (line) => warnings.push(line) } })

    const stalls: ClientStall[] = []
    const published: unknown[] = []
    const subscriber = (stall: unknown): void => {
      published.push(stall)
    }

    channel('copycat:client').subscribe(subscriber)
    onTestFinished(() => void channel('copycat:client').unsubscribe(subscriber))
    client.onStall((stall) => stalls.push(stall))
    await cluster.context.advance(2_000)

    cluster.context.stall(150)
    await cluster.context.advance(100)
    expect(stalls).toEqual([])

    for (const milliseconds of [500, 300, 400]) {
      cluster.context.stall(milliseconds)
      await cluster.context.advance(110)
    }

    await cluster.context.advance(2_000)
    expect(stalls).toMatchObject([
      { type: 'stalled', session: 10, isValid: true },
      { type: 'stalled', session: 10, isValid: true },
    ])

    // A stall is measured to within the interval between two checks, and never as longer than it was.
    for (const [at, longest] of [500, 400].entries()) {
      expect(stalls[at]!.milliseconds).toBeGreaterThanOrEqual(longest - 100)
      expect(stalls[at]!.milliseconds).toBeLessThanOrEqual(longest)
    }
    expect(published).toEqual(stalls)
    expect(warnings).toEqual([
      expect.stringContaining('session 10 is still alive'),
      expect.stringContaining('session 10 is still alive'),
    ])
    expect(warnings[0]).toMatch(/garbage collection.*"Memory" in the manual/)

    await close(client, cluster.context)
  })
})
