import { HeapBuffer } from '@copycat/buffer'
import { Command, writeOperation } from '@copycat/protocol'
import { decodeResults, encodeCommandFrameHeader, finishRecord, MessageType, writeRecordHeader } from '@copycat/protocol/wire'
import { Serializer } from '@copycat/serializer'
import type { Executor } from '@copycat/state-machine'
import type { Connection } from '@copycat/transport'
import type { SessionId } from '@copycat/utils'
import { expect, it } from 'vitest'
import { Counter } from '../counter.ts'
import { registerRaw } from '../raw-session.ts'
import { AttackedCluster } from './attacked-cluster.ts'

/** Takes the next ticket. Its session gets 5 KB as the result, and as many as an event. */
class Draw extends Command<string> {
  static readonly operation = 'draw'
}

class Tickets extends Counter {
  protected override readonly state = { sum: 0, drawn: 0 }

  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(Draw, ({ session }) => {
      const ticket = String(++this.state.drawn).padEnd(5_000)
      session.publish(ticket)
      return ticket
    })
  }
}

/** Sends 100 commands and acknowledges nothing. @returns how many tickets they got. */
async function draw(connection: Connection, session: SessionId): Promise<number> {
  const records = Array.from({ length: 100 }, (_, at) => {
    const out = HeapBuffer.allocate(64)
    writeOperation(new Draw(), out, new Serializer())

    const payload = out.flip().readBytes(out.remaining)
    const record = new Uint8Array(128)
    const view = new DataView(record.buffer)
    const start = writeRecordHeader(view, 0, session, at + 1, undefined)
    record.set(payload, start)
    finishRecord(view, 0, start + payload.length)

    return record.subarray(0, start + payload.length)
  })
  const header = encodeCommandFrameHeader({ session, firstSequence: 1, count: records.length })

  let tickets = 0
  try {
    const answer = await connection.request(MessageType.commands, [header, ...records], { timeout: 30_000 })
    decodeResults(answer, records.length, { value: () => void (tickets += 1), error: () => {} })
  } catch (error) {
    expect(error).toMatchObject({ code: 'COPYCAT_OVERLOADED', outcome: 'not-applied' })
  }

  return tickets
}

it('A client that hoards sessions, results and events through all members leaves others on its host their share', async () => {
  const limits = { maxSessions: 60, maxUnacknowledgedBytes: 1_000_000, sessionTimeout: 120_000 }
  const attacked = await AttackedCluster.open(3, { machine: () => new Tickets(), ...limits })
  const connections = await Promise.all(attacked.servers.map((server) => attacked.dial(server)))

  let sessions = 0
  let tickets = 0
  const hoard = async (): Promise<void> => {
    for (; ; sessions++) {
      const connection = connections[sessions % 3]!
      tickets += await draw(connection, await registerRaw(connection, new Uint8Array(16).fill(sessions)))
    }
  }

  await expect(hoard()).rejects.toThrow("client 'attacker' has 30 sessions")

  const received: unknown[] = []
  attacked.client.session.onReceive((event) => void received.push(event))

  // No ticket was drawn for a command of the attacker that was refused.
  for (let own = 1; own <= 3; own++) expect(Number(await attacked.client.submit(new Draw()))).toBe(tickets + own)
  expect(received).toHaveLength(3)

  const leader = attacked.server('leader')
  expect(await registerRaw(await attacked.dial(leader, 'member'), new Uint8Array(16).fill(99))).toBeGreaterThan(0)
  expect(leader.health.problems.filter(({ message }) => message.startsWith("client 'attacker'"))).toHaveLength(3)
}, 120_000)

it('A client whose results outgrow its share within one frame gets every result, or a refusal without effect', async () => {
  const { client } = await AttackedCluster.open(1, { machine: () => new Tickets(), maxUnacknowledgedBytes: 1_000_000 })
  const answers = await Promise.allSettled(Array.from({ length: 100 }, () => client.submit(new Draw())))
  for (const answer of answers) if (answer.status === 'rejected') expect(answer.reason).toMatchObject({ outcome: 'not-applied' })

  const tickets = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [Number(answer.value)] : []))
  tickets.push(Number(await client.submit(new Draw())))
  expect(tickets).toEqual(tickets.map((_, at) => at + 1))
}, 120_000)
