import type { SessionRecovery, SessionState } from '@copycat/client'
import { describe, expect, it } from 'vitest'
import { openCluster, time } from './clusters.ts'
import { Presence } from './presence.ts'

describe('recovery of a session that the cluster has ended', () => {
  it('restores listeners and ephemeral entries, and reports the gap', async () => {
    const { replicas } = await openCluster(2, () => [Presence], { recovery: 'recover' })
    const one = replicas[0]!
    const two = replicas[1]!
    const own = await one.create('/presence', Presence)
    const other = await two.create('/presence', Presence)
    const reported: string[] = []
    const recoveries: SessionRecovery[] = []
    one.onRecover((recovery) => recoveries.push(recovery))
    const restored = new Promise<void>((resolve) => void own.appear('ada', resolve))

    await time().waitFor(async () => expect(await other.present()).toEqual(['ada']))

    let onGap!: () => void
    const gapReported = new Promise<void>((resolve) => {
      onGap = resolve
    })

    // `other` uses another session, so its command could overtake a subscription that is not awaited.
    await own.onAppear(
      (name) => reported.push(name),
      () => {
        reported.push('gap')
        onGap()
      },
    )

    await other.appear('bob', () => undefined)
    await time().waitFor(() => expect(reported).toEqual(['bob']))

    const before = one.session
    expect(await two.server.cluster.endSession(before.id)).toBe(true)

    await Promise.all([restored, gapReported])
    expect(before.state).toBe('EXPIRED')
    expect(one.session.state).toBe('CONNECTED')
    expect(one.isOpen).toBe(true)
    expect(recoveries).toEqual([{ previous: before, session: one.session, missed: expect.anything() }])
    expect(recoveries[0]!.missed.through).toBe(one.session.id)
    expect((await other.present()).sort()).toEqual(['ada', 'bob'])

    await other.appear('cyd', () => undefined)
    await own.present()
    expect(reported.filter((name) => name !== 'ada')).toEqual(['bob', 'gap', 'cyd'])
  })

  it('serves the application again by default', async () => {
    const { replicas } = await openCluster(1, () => [Presence])
    const one = replicas[0]!
    const presence = await one.create('/presence', Presence)
    const states: SessionState[] = []
    one.onStateChange((state) => states.push(state))

    await one.server.cluster.endSession(one.session.id)
    await time().waitFor(() => expect(states).toEqual(['EXPIRED', 'CONNECTED']))

    expect(await presence.present()).toEqual([])
    expect(await one.health()).toMatchObject({ isLive: true, isReady: true })
  })

  it("closes the client if recovery is 'close', and the replica is then no longer live", async () => {
    const { replicas } = await openCluster(1, () => [Presence], { recovery: 'close' })
    const one = replicas[0]!
    const presence = await one.create('/presence', Presence)

    await one.server.cluster.endSession(one.session.id)
    await time().waitFor(async () =>
      expect((await one.health()).problems.map(({ code }) => code)).toContain('COPYCAT_SESSION_EXPIRED'),
    )

    await expect(presence.present()).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED', outcome: 'not-applied' })
    expect(one.isOpen).toBe(false)
    expect((await one.health()).isLive).toBe(false)
  })
})
