import { Command } from '@copycat/protocol'
import {
  decodeResults,
  encodeCommandFrameHeader,
  finishRecord,
  MessageType,
  recordHeaderBytes,
  writeRecordHeader,
} from '@copycat/protocol/wire'
import type { Executor } from '@copycat/state-machine'
import { joinBytes } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Counter } from '../counter.ts'
import { registerRaw } from '../raw-session.ts'
import { AttackedCluster } from './attacked-cluster.ts'

class Fetch extends Command<Uint8Array> {
  static readonly operation = 'fetch'
}

class Store extends Counter {
  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(Fetch, () => new Uint8Array(8e6))
  }
}

/** A session that builds its frames by hand. */
async function attacker() {
  const attacked = await AttackedCluster.open(1, { machine: () => new Store(), sessionTimeout: 60_000 })
  const connection = await attacked.dial(attacked.server('leader'))
  const session = await registerRaw(connection)

  /** @returns how many results the answer has. */
  const send = async (name: string, firstSequence: number, count: number = 1): Promise<number> => {
    const command = Buffer.from([name.length, ...Buffer.from(name), 0x80])
    const records = Array.from({ length: count }, (_, at) => {
      const record = new Uint8Array(recordHeaderBytes + command.length)
      const view = new DataView(record.buffer)
      record.set(command, writeRecordHeader(view, 0, session, firstSequence + at, undefined))
      finishRecord(view, 0, record.length)
      return record
    })

    const frame = joinBytes([encodeCommandFrameHeader({ session, firstSequence, count }), ...records])
    const answer = await connection.request(MessageType.commands, [frame], { timeout: 60_000 })
    return decodeResults(answer, count, { value() {}, error() {} }).count
  }

  return { attacked, send }
}

describe('A client that repeats its commands', () => {
  it('gets only some results with each answer', async () => {
    const { send } = await attacker()
    for (let first = 1; first < 1_100; first += 50) await send('get', first, 50)

    expect(await send('get', 1, 1_100)).toBe(1_024)
  }, 60_000)

  it('does not get a large result a thousand times in the turn that applies its command', async () => {
    const { attacked, send } = await attacker()

    await Promise.all([send('unknown', 1, 100), attacked.add()])
    let before = process.cpuUsage()
    let longest = 0
    const ticker = setInterval(() => {
      const { user, system } = process.cpuUsage(before)
      longest = Math.max(longest, (user + system) / 1_000)
      before = process.cpuUsage()
    }, 1)
    onTestFinished(() => clearInterval(ticker))

    await Promise.allSettled(Array.from({ length: 1_000 }, () => send('fetch', 101)))
    await attacked.add()

    // To copy the result for all of them takes several seconds of the processor.
    expect(longest).toBeLessThan(1_000)
  }, 60_000)
})
