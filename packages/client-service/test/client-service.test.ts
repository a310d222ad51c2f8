import {
  decodeResponse,
  encodeKeepAliveRequest,
  encodeUnregisterRequest,
  MessageType,
  sessionKeyBytes,
} from '@copycat/protocol/wire'
import { describe, expect, it } from 'vitest'
import { decodeReadIndex } from '../src/queries/read-index.ts'
import { decodeSessionList, encodeEndSession, encodeSessionListRequest } from '../src/sessions/session-list.ts'
import { address, Announce, Get, Increment, LoneLeader } from './lone-leader.ts'

const defaultTimeout = 3_000

/** The entry that registers the first session. */
const registerIndex = 1

/** `soon` gives the result of a call, or 'waiting' if it has none after a while. */
async function withClient(...options: Parameters<typeof LoneLeader.open>) {
  const leader = await LoneLeader.open(...options)
  const soon = (call: Promise<unknown>): Promise<unknown> => Promise.race([call, leader.time.sleep(200).then(() => 'waiting')])
  return { leader, client: await leader.client(), soon }
}

describe('a command', () => {
  it('is answered only once it is committed, with its own result', async () => {
    const { leader, client, soon } = await withClient()
    leader.commits = false

    const calls = Promise.all([1, 2, 3].map(() => client.submit(new Increment())))
    expect(await soon(calls)).toBe('waiting')
    expect(leader.requests.waiting.commands).toBe(3)

    leader.commits = true
    leader.proceed()
    expect(await soon(calls)).toEqual([1, 2, 3])
    expect(leader.requests.waiting.commands).toBe(0)
  })

  it('is logged once although its connection is lost before the answer', async () => {
    const { leader, client, soon } = await withClient()
    leader.commits = false
    const call = client.submit(new Increment())
    await soon(call)

    leader.connections[0]!.close()
    await soon(call)
    leader.commits = true
    leader.proceed()

    expect(await soon(call)).toBe(1)
    expect(await client.submit(new Increment())).toBe(2)
    expect(leader.state.lastApplied).toBe(registerIndex + 2)
  })

  it('is logged once although leadership changes before the answer', async () => {
    const { leader, client, soon } = await withClient()
    leader.commits = false
    const call = client.submit(new Increment())
    await soon(call)

    leader.requests.leadershipEnded()
    leader.commits = true
    leader.proceed()
    leader.requests.leadershipStarted()

    expect(await soon(call)).toBe(1)
    expect(await client.submit(new Increment())).toBe(2)
    expect(leader.state.lastApplied).toBe(registerIndex + 2)
  })

  it('delivers its events to every session, and to its own before the result', async () => {
    const { leader, client } = await withClient()
    const other = await leader.client()
    const own: unknown[] = []
    const others = new Promise((resolve) => other.session.onReceive(resolve))
    client.session.onReceive((event) => void own.push(event))

    await client.submit(new Announce())
    expect([...own]).toEqual([0])
    expect(await others).toBe(0)

    // By now, a keep-alive has acknowledged the event.
    await leader.time.sleep(1_500)
    expect(leader.state.sessions.live(other.session.id).events?.count).toBe(0)
  })

  it('is rejected without the permission to write, while queries go on', async () => {
    const { client } = await withClient({ permissions: [{ access: ['read'] }, { client: 'other', access: ['write'] }] })

    await expect(client.submit(new Increment())).rejects.toMatchObject({ code: 'COPYCAT_FORBIDDEN', outcome: 'not-applied' })
    expect(await client.submit(new Get())).toBe(0)
  })

  it('stays out of the log while too many are pending, which health reports', async () => {
    const { leader, client, soon } = await withClient({ maxPendingCommands: 2 })
    leader.commits = false

    for (let turn = 0; turn < 5; turn++) await soon(client.submit(new Increment()).catch(() => undefined))

    expect(leader.requests.waiting.commands).toBeLessThanOrEqual(2)
    expect(leader.requests.problems()).toMatchObject([{ code: 'COPYCAT_OVERLOADED', refusesWrites: true }])
  })
})

describe('a query', () => {
  it('waits until the leader is confirmed, unless it accepts a stale answer', async () => {
    const { leader, client, soon } = await withClient()
    leader.confirmsReads = false

    const call = client.submit(new Get())
    const index = leader.ask('readIndex', new Uint8Array()).then(decodeReadIndex)
    const stale = client.submit(new Get(), { consistency: 'SERIALIZABLE' })
    expect(await soon(stale)).toBe(0)
    expect(await soon(call)).toBe('waiting')
    expect(await soon(index)).toBe('waiting')

    leader.confirmsReads = true
    leader.proceed()
    expect(await soon(call)).toBe(0)
    expect(await soon(index)).toBe(registerIndex)
  })

  it("sees its session's earlier command, and waits until that is committed", async () => {
    const { leader, client, soon } = await withClient()
    leader.commits = false

    void client.submit(new Increment())
    const call = client.submit(new Get())
    await soon(call)
    leader.proceed()
    expect(await soon(call)).toBe('waiting')

    leader.commits = true
    leader.proceed()
    expect(await soon(call)).toBe(1)
  })

  it("still waits until the leader is confirmed once its session's earlier command is committed", async () => {
    const { leader, client, soon } = await withClient()
    leader.commits = false
    leader.confirmsReads = false
    void client.submit(new Increment())
    const call = client.submit(new Get())
    await soon(call)

    leader.commits = true
    leader.proceed()
    expect(await soon(call)).toBe('waiting')

    leader.confirmsReads = true
    leader.proceed()
    expect(await soon(call)).toBe(1)
  })
})

describe('a session', () => {
  it.each([
    [0, defaultTimeout],
    [1_000, 1_000],
    [60_000, 6_000],
  ])('that asks for a timeout of %d ms gets %d', async (sessionTimeout, granted) => {
    const leader = await LoneLeader.open()
    const client = await leader.client({ sessionTimeout })

    expect(client.session.timeout).toBe(granted)
  })

  it('lives on keep-alives that are not logged, until its client closes it', async () => {
    const { leader, client } = await withClient()

    await leader.time.sleep(20_000)
    expect(client.session.state).toBe('CONNECTED')
    expect(leader.state.lastApplied).toBe(registerIndex)

    await client.close()
    expect(leader.state.sessions.size).toBe(0)
  })

  it('lives on commands alone, and frees its last result once it is idle', async () => {
    const { leader, client } = await withClient()
    const commands = 20

    for (let turn = 0; turn < commands; turn++) {
      await client.submit(new Increment())
      await leader.time.sleep(500)
    }
    expect(leader.state.lastApplied).toBe(registerIndex + commands)

    await leader.time.sleep(2 * defaultTimeout)
    expect(leader.state.sessions.live(client.session.id).resultCount).toBe(0)
  })

  it('expires one timeout after its client was last heard', async () => {
    const { leader } = await withClient()
    leader.service.detach()

    await leader.time.sleep(defaultTimeout - 100)
    expect(leader.state.sessions.size).toBe(1)

    await leader.time.sleep(300)
    expect(leader.state.sessions.size).toBe(0)
  })

  it('cannot be closed or taken over from another connection', async () => {
    const { leader, client } = await withClient()
    const stranger = await leader.transport.connect(address)
    const session = client.session.id
    const key = new Uint8Array(sessionKeyBytes)
    const keepAlive = encodeKeepAliveRequest({ session, key, binding: 2, eventIndex: 0, acknowledgedSequence: 0 })
    const unregister = encodeUnregisterRequest(session)
    const send = (type: number, bytes: Uint8Array) => stranger.request(type, [bytes], { timeout: 1_000 }).then(decodeResponse)

    await expect(send(MessageType.keepAlive, keepAlive)).rejects.toMatchObject({ code: 'COPYCAT_FORBIDDEN' })
    await expect(send(MessageType.unregister, unregister)).rejects.toMatchObject({ code: 'COPYCAT_FORBIDDEN' })
  })
})

describe('an operator', () => {
  it('lists the sessions in pages, and sees what each client uses', async () => {
    const leader = await LoneLeader.open()
    for (const name of ['a', 'b', 'c']) await leader.client({ name })

    const page = await leader.ask('sessionList', encodeSessionListRequest({ after: 1, limit: 1 }))

    expect(decodeSessionList(page)).toMatchObject([{ id: 2, name: 'b', account: 'web', timeout: defaultTimeout }])
    expect(leader.service.usage).toMatchObject([{ client: 'web', sessions: { used: 3 }, connections: 3 }])
  })

  it('is told when the cluster has as many sessions as it may', async () => {
    const leader = await LoneLeader.open()
    for (const name of ['a', 'b', 'c']) await leader.client({ name })
    expect(leader.requests.problems()).toEqual([])

    leader.state.limits = { ...leader.state.limits, maxSessions: 3 }

    expect(leader.requests.problems()).toMatchObject([{ code: 'COPYCAT_QUOTA', key: 'sessions of the cluster' }])
  })

  it('ends a session, and its client learns of that at once', async () => {
    const { leader, client } = await withClient()
    const request = encodeEndSession(client.session.id)

    const [endedAtFirst] = await leader.ask('endSession', request)
    const [endedAgain] = await leader.ask('endSession', request)
    expect(endedAtFirst).toBe(1)
    expect(endedAgain).toBe(0)

    await leader.time.sleep(10)
    expect(client.session.state).toBe('EXPIRED')
  })
})
