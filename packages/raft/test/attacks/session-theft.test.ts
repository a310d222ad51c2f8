import type { RaftClient } from '@copycat/client'
import {
  decodeResponse,
  encodeCommandFrameHeader,
  encodeKeepAliveRequest,
  encodeRegisterRequest,
  encodeUnregisterRequest,
  finishRecord,
  MessageType,
  recordHeaderBytes,
  writeRecordHeader,
} from '@copycat/protocol/wire'
import { MemoryFileSystem } from '@copycat/storage'
import type { Connection } from '@copycat/transport'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Board, Note, Watch } from '../board.ts'
import { Cluster, memoryDisks } from '../cluster.ts'
import { BorrowedSession, rawKey, registerRaw } from '../raw-session.ts'

const forbidden = { code: 'COPYCAT_FORBIDDEN', outcome: 'not-applied' }

describe.each(['leader', 'follower'] as const)('A client at the %s that knows the id of another session', (role) => {
  it('cannot send commands in its name, which would make unapplied writes look confirmed', async () => {
    const { client, connection } = await attack(role)
    const { id } = client.session

    // The victim's next commands would get the results of these.
    await expect(request(connection, MessageType.commands, ...commands(id, 2, 5))).rejects.toMatchObject(forbidden)
    expect([await client.submit(new Note()), await client.submit(new Note())]).toEqual([1, 2])
  })

  it('cannot take over its events, or acknowledge them', async () => {
    const { client, connection } = await attack(role)
    const notes: unknown[] = []
    client.session.onReceive((note) => notes.push(note))

    const theft = { session: client.session.id, acknowledgedSequence: 1, eventIndex: 1_000, binding: 1_000, key: rawKey }
    await expect(request(connection, MessageType.keepAlive, encodeKeepAliveRequest(theft))).rejects.toMatchObject(forbidden)

    await client.submit(new Note())
    expect(notes).toEqual([1])
  })

  it('cannot end it, neither directly nor by registering another one in its place', async () => {
    const { client, connection } = await attack(role)
    const { id } = client.session
    await expect(request(connection, MessageType.unregister, encodeUnregisterRequest(id))).rejects.toMatchObject(forbidden)

    const replacement = encodeRegisterRequest({ key: new Uint8Array(16), timeout: 0, replaces: id, replacedKey: rawKey })
    await request(connection, MessageType.register, replacement)
    expect(await client.submit(new Note())).toBe(1)
    expect(client.session.id).toBe(id)
  })
})

it('The key of a session is in no list and in no log', async () => {
  const fileSystem = new MemoryFileSystem()
  const cluster = new Cluster([fileSystem], () => new Board())
  onTestFinished(() => cluster.close())
  const server = await cluster.open(1)
  const client = await cluster.client()

  await client.submit(new Note())
  const key = Buffer.from(new BorrowedSession(client).key)
  expect((await server.cluster.session(client.session.id))!.client).not.toContain(key.toString('hex'))

  const files = await fileSystem.list('data/log')
  for (const name of files) {
    const file = await fileSystem.open(`data/log/${name}`)
    const bytes = Buffer.from(await file.read(0, 64 * 1024))
    expect(bytes.some((byte) => byte !== 0)).toBe(true)
    expect(bytes.includes(key)).toBe(false)

    await file.close()
  }
  expect(files.length).toBeGreaterThan(0)
})

/** A client that watches the board, and the connection of an attacker with a session of its own, to the same server. */
async function attack(role: 'leader' | 'follower'): Promise<{ readonly client: RaftClient; readonly connection: Connection }> {
  const cluster = new Cluster(memoryDisks(3), () => new Board())
  onTestFinished(() => cluster.close())
  await cluster.openAll()
  const client = await cluster.clientAt(role)
  await client.submit(new Watch())

  const { memberId } = await cluster.leader()
  const member = cluster.members.find(({ id }) => (id === memberId) === (role === 'leader'))!
  const connection = await cluster.transport().connect(member)
  await registerRaw(connection)
  return { client, connection }
}

async function request(connection: Connection, type: number, ...parts: Uint8Array[]): Promise<Uint8Array> {
  return decodeResponse(await connection.request(type, parts, { timeout: 10_000 }))
}

/** Commands that no state machine knows: only their numbers matter. */
function commands(session: number, firstSequence: number, count: number): Uint8Array[] {
  const records = new Uint8Array(count * recordHeaderBytes)
  const view = new DataView(records.buffer)
  let at = 0
  for (let sequence = firstSequence; sequence < firstSequence + count; sequence++) {
    const end = writeRecordHeader(view, at, session, sequence, undefined)
    finishRecord(view, at, end)
    at = end
  }

  return [encodeCommandFrameHeader({ session, firstSequence, count }), records]
}
