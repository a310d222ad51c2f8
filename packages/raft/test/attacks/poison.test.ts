import {
  decodeResponse,
  encodeCommandFrameHeader,
  finishRecord,
  MessageType,
  recordHeaderBytes,
  writeRecordHeader,
} from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import { CopycatError, type SessionId } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { encodeHello, serverVersions } from '../../src/wire/hello.ts'
import { forwardedOffset, ServerMessageType } from '../../src/wire/server-message-type.ts'
import { registerRaw } from '../raw-session.ts'
import { AttackedCluster } from './attacked-cluster.ts'

/** Contents that no decoder may trip over. */
const poisons: readonly Uint8Array[] = [
  new Uint8Array(0),
  new Uint8Array(1),
  new Uint8Array(33),
  new Uint8Array(4_096),
  new Uint8Array(200).fill(0xff),
  new Uint8Array(200).fill(0x7f),
  Uint8Array.from({ length: 200 }, (_, at) => (at * 73) % 256),
]

const clientTypes = [1, 2, 3, 4, 5]

describe('Poisoned messages', () => {
  it('of a client are refused one by one, for every type, and the others go on', async () => {
    const attacked = await AttackedCluster.open(1)
    const [server] = attacked.servers
    const connection = await attacked.dial(server!)

    await registerRaw(connection)

    // An empty message of this type is no poison: it asks for the cluster view.
    const expected = (type: number): number => poisons.length - Number(type === MessageType.cluster)

    for (let type = 0; type < 256; type++) expect(await countRefusals(connection, type), `type ${type}`).toBe(expected(type))
    expect(connection.isOpen).toBe(true)

    await attacked.add()
  })

  it('of a member are refused too: where they cannot be answered, its connection is closed', { tags: 'heavy' }, async () => {
    const attacked = await AttackedCluster.open(1)
    const [server] = attacked.servers
    const { term } = server!.status

    const requests = [...clientTypes.map((type) => type + forwardedOffset), ServerMessageType.endSession, ServerMessageType.hello]
    for (const type of requests) {
      const connection = await attacked.dial(server!, 'member')
      expect(await countRefusals(connection, type), `type ${type}`).toBeGreaterThanOrEqual(poisons.length - 1)
    }

    for (const type of Object.values(ServerMessageType)) {
      const connection = await attacked.dial(server!, 'member')
      await sayHello(connection)
      for (const poison of poisons) connection.send(type, [poison])
      await attacked.add()
    }
    expect(server!.status).toMatchObject({ term, state: 'leader', failure: undefined })
  })
})

describe('Poisoned commands', () => {
  const name = [3, ...Buffer.from('add')]
  const commands: Readonly<Record<string, readonly number[]>> = {
    nothing: [],
    'a name that is cut short': [200, 97],
    'an empty name': [0],
    'an unknown name': [3, ...Buffer.from('sub')],
    'a name of the prototype': [11, ...Buffer.from('constructor')],
    'no fields': name,
    'a list that claims 4 billion items': [...name, 0xdd, 0xff, 0xff, 0xff, 0xff],
    'a text that claims 4 GiB': [...name, 0xdb, 0xff, 0xff, 0xff, 0xff],
    'lists within lists': [...name, ...Array.from({ length: 50_000 }, () => 0x91)],
    'an unknown kind of value': [...name, 0xc7, 1, 0x55, 1],
  }

  it('fail by themselves on every server, and the next command of their session succeeds', { tags: 'heavy' }, async () => {
    const attacked = await AttackedCluster.open(3)
    const connection = await attacked.dial(attacked.server('leader'))
    const session = await registerRaw(connection)
    let sequence = 0

    for (const [what, payload] of Object.entries(commands)) {
      sequence += 1
      const answer = await connection.request(MessageType.commands, command(session, sequence, payload), { timeout: 10_000 })

      // A result of its own, which says that the command failed.
      expect([...answer.subarray(0, 1)], what).toEqual([0])
      expect(Buffer.from(answer).toString('latin1'), what).toMatch(/COPYCAT_[A-Z_]+/)

      await attacked.add()
    }

    for (const server of attacked.servers) expect(server.status.failure).toBeUndefined()
  })
})

/** @returns how many of the poisons are refused as requests of this type. Silence is no refusal. */
async function countRefusals(connection: Connection, type: number): Promise<number> {
  const answers = await Promise.allSettled(
    poisons.map(async (poison) => decodeResponse(await connection.request(type, [poison], { timeout: 10_000 }))),
  )
  return answers.filter(
    (answer) => answer.status === 'rejected' && !CopycatError.is(answer.reason, 'COPYCAT_TRANSPORT_REQUEST_TIMEOUT'),
  ).length
}

function command(session: SessionId, sequence: number, payload: readonly number[]): Uint8Array[] {
  const record = new Uint8Array(recordHeaderBytes + payload.length)
  const view = new DataView(record.buffer)
  const start = writeRecordHeader(view, 0, session, sequence, undefined)
  record.set(payload, start)
  finishRecord(view, 0, start + payload.length)

  return [encodeCommandFrameHeader({ session, firstSequence: sequence, count: 1 }), record.subarray(0, start + payload.length)]
}

/** Introduces a server that no configuration lists, so that its messages reach the core. */
async function sayHello(connection: Connection): Promise<void> {
  const hello = encodeHello({
    minVersion: serverVersions.min,
    maxVersion: serverVersions.max,
    features: 0,
    memberId: 9,
    to: 1,
    incarnation: 'a stranger',
    host: '127.0.0.1',
    port: 9,
    bootstrap: undefined,
    capabilities: new Map(),
    backup: '',
    wall: 0,
    listsReceiver: false,
    processId: 7,
    initialMembers: [1, 2, 3],
  })
  decodeResponse(await connection.request(ServerMessageType.hello, [hello], { timeout: 10_000 }))
}
