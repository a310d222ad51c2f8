import {
  commandFrameHeaderBytes,
  decodeResults,
  encodeCommandFrameHeader,
  finishRecord,
  MessageType,
  recordHeaderBytes,
  writeRecordHeader,
} from '@copycat/protocol/wire'
import { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster } from '../cluster.ts'
import { registerRaw } from '../raw-session.ts'

const payloadBytes = 600

function frameOf(session: number, { firstSequence, count }: { firstSequence: number; count: number }): Uint8Array {
  const size = recordHeaderBytes + payloadBytes
  const frame = new Uint8Array(commandFrameHeaderBytes + count * size)
  frame.set(encodeCommandFrameHeader({ session, firstSequence, count }))

  const view = new DataView(frame.buffer)
  for (let record = 0; record < count; record++) {
    const at = commandFrameHeaderBytes + record * size
    writeRecordHeader(view, at, session, firstSequence + record, undefined)
    finishRecord(view, at, at + size)
  }

  return frame
}

describe('a frame of commands that takes more than a block', () => {
  it('is answered in parts, and the client asks again for the rest', async () => {
    const cluster = new Cluster([new MemoryFileSystem()])
    onTestFinished(() => cluster.close())
    await cluster.openAll()

    const transport = cluster.transport()
    const connection = await transport.connect(cluster.members[0]!)
    const session = await registerRaw(connection)

    const parts: number[] = []
    for (let done = 0; done < 1_000; done += parts.at(-1)!) {
      const frame = frameOf(session, { firstSequence: 1 + done, count: 1_000 - done })
      const answer = await connection.request(MessageType.commands, [frame], { timeout: 10_000 })
      parts.push(decodeResults(answer, 1_000 - done, { value: () => {}, error: () => {} }).count)
    }

    expect(parts).toEqual([422, 422, 156])
  })
})
