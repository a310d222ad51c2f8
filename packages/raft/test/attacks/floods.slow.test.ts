import { RaftClient } from '@copycat/client'
import { decodeSessionList, encodeEndSession, encodeSessionListRequest } from '@copycat/client-service/test/white-box'
import { Consistency } from '@copycat/protocol'
import {
  decodeResponse,
  encodeKeepAliveRequest,
  encodeQueryFrameHeader,
  encodeRegisterRequest,
  encodeUnregisterRequest,
  MessageType,
} from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import { TcpTransport } from '@copycat/transport-tcp'
import { type SessionId, silentLogger } from '@copycat/utils'
import { tuned } from '@copycat/utils/flow'
import { describe, expect, it } from 'vitest'
import { ServerMessageType } from '../../src/wire/server-message-type.ts'
import { Add } from '../counter.ts'
import { rawKey, registerRaw } from '../raw-session.ts'
import { AttackedCluster, honestSecrets } from './attacked-cluster.ts'

interface Request {
  readonly type: number
  readonly bytes: Uint8Array
}

/** Makes request number `count` of a flood: its type and its bytes. The attacker and its victim have these sessions. */
type Flood = (count: number, own: SessionId, victim: SessionId) => Request

const query: Flood = (_, session) => {
  const header = { session, index: 0, sequence: 0, consistency: Consistency.LINEARIZABLE, maxStaleness: undefined, count: 1 }
  return { type: MessageType.queries, bytes: Buffer.concat([encodeQueryFrameHeader(header), new Uint8Array(8)]) }
}

const registration: Flood = (count) => {
  const key = new Uint8Array(16)
  new DataView(key.buffer).setUint32(0, count)
  return { type: MessageType.register, bytes: encodeRegisterRequest({ key, timeout: 0, replaces: 0, replacedKey: key }) }
}

const keepAlive: Flood = (count, session) => {
  const request = { session, acknowledgedSequence: 0, eventIndex: 0, binding: count % 2 === 0 ? 0 : count, key: rawKey }
  return { type: MessageType.keepAlive, bytes: encodeKeepAliveRequest(request) }
}

const unregistration: Flood = (_count, _own, victim) => ({ type: MessageType.unregister, bytes: encodeUnregisterRequest(victim) })

const endOfSession: Flood = (count) => ({ type: ServerMessageType.endSession, bytes: encodeEndSession(1_000_000 + count) })

const floods = [
  { name: 'registrations', as: 'client', count: 2_000, flood: registration },
  { name: 'keep-alives', as: 'client', count: 5_000, flood: keepAlive },
  { name: 'queries', as: 'client', count: 5_000, flood: query },
  { name: 'ends of the victim', as: 'client', count: 5_000, flood: unregistration },
  { name: 'ends by an operator', as: 'member', count: 10_000, flood: endOfSession },
] as const

describe('A flood', () => {
  it.each(['leader', 'follower'] as const)(
    'of any requests at the %s leaves time for other clients, and the leader stays',
    async (role) => {
      const attacked = await AttackedCluster.open(3)
      const { term } = attacked.server('leader').status
      const victim = attacked.client.session.id
      const waits: Record<string, { readonly attack: number; readonly slowest: number }> = {}

      for (const { name, as, count, flood } of floods) {
        const connection = await attacked.dial(attacked.server(role), as)
        const own = await registerRaw(connection)
        const requests = Array.from({ length: count }, (_, at) => flood(at, own, victim))
        waits[name] = await attacked.workDuring(sendAll(connection, requests))
      }

      // A short flood may be over before one command is done. A long one must not hold others up until its end.
      expect(Object.entries(waits).filter(([, { attack, slowest }]) => slowest > Math.max(1_000, attack / 2))).toEqual([])
      expect(attacked.client.session.id).toBe(victim)
      expect(attacked.server('leader').status.term).toBe(term)
    },
    60_000,
  )
})

it('An honest client is not treated as a flood: 10,000 commands in one turn succeed with a full send window', async () => {
  const attacked = await AttackedCluster.open(3)
  const transport = new TcpTransport({ secrets: honestSecrets, logger: silentLogger, connectTimeout: 10_000 })
  const members = attacked.servers.map(({ address }) => address)
  const client = await RaftClient.open({ members, transport, logger: silentLogger, ...tuned({ maxInFlight: 16_384 }) })
  const sums = await Promise.all(Array.from({ length: 10_000 }, () => client.submit(new Add(1))))

  expect(sums).toEqual(Array.from({ length: 10_000 }, (_, at) => at + 1))
  expect(attacked.servers.flatMap(({ health }) => health.problems).filter(({ code }) => code === 'COPYCAT_QUOTA')).toEqual([])

  await client.close()
  await transport.close()
}, 60_000)

it('A list of all sessions comes in pages, so that no request for it takes long', async () => {
  const attacked = await AttackedCluster.open(1)
  const [server] = attacked.servers
  const connection = await attacked.dial(server!)

  await sendAll(
    connection,
    Array.from({ length: 600 }, (_, count) => registration(count, 0, 0)),
  )
  const ids = (await server!.cluster.sessions({ limit: 10_000 })).map(({ id }) => id)
  expect(new Set(ids).size).toBe(601)

  const operator = await attacked.dial(server!, 'member')
  const request = encodeSessionListRequest({ after: 0, limit: 10_000 })
  const answer = decodeResponse(await operator.request(ServerMessageType.sessionList, [request], { timeout: 10_000 }))
  expect(decodeSessionList(answer).map(({ id }) => id)).toEqual(ids.slice(0, 500))
})

/** Resolves when every request is answered, whatever with. */
async function sendAll(connection: Connection, requests: readonly Request[]): Promise<void> {
  await Promise.all(
    requests.map(({ type, bytes }) => connection.request(type, [bytes], { timeout: 60_000 }).catch(() => undefined)),
  )
}
