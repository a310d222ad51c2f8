import { describe, expect, it } from 'vitest'
import { Announce, LoneLeader } from '../lone-leader.ts'

/** Long enough for a keep-alive, but too short for the session to count as idle. */
const keepAliveMillis = 1_200

/** A leader whose client has received this many events, and has acknowledged them in a keep-alive. */
async function acknowledgeEvents(count: number) {
  const leader = await LoneLeader.open()
  const client = await leader.client()
  leader.appendsDeferred = false

  await Promise.all(Array.from({ length: count }, () => client.submit(new Announce())))
  await leader.time.sleep(keepAliveMillis)

  const countStoredEvents = () => leader.state.sessions.live(client.session.id).events?.count
  return { leader, countStoredEvents }
}

function appendDeferred(leader: LoneLeader): void {
  for (const append of leader.deferred.splice(0)) append()
  leader.proceed()
}

describe('The acknowledgement of events', () => {
  it('is deferred if the session holds few events', async () => {
    const { leader, countStoredEvents } = await acknowledgeEvents(3)
    expect(countStoredEvents()).toBe(3)

    appendDeferred(leader)

    expect(countStoredEvents()).toBe(0)
  })

  it('is logged at once if the session holds many events', async () => {
    const { countStoredEvents } = await acknowledgeEvents(200)

    expect(countStoredEvents()).toBe(0)
  })

  it('is repeated by the next keep-alive if the end of a leadership dropped it', async () => {
    const { leader, countStoredEvents } = await acknowledgeEvents(3)
    leader.deferred.length = 0
    leader.requests.leadershipEnded()

    leader.requests.leadershipStarted()
    await leader.time.sleep(keepAliveMillis)
    appendDeferred(leader)

    expect(countStoredEvents()).toBe(0)
  })
})
