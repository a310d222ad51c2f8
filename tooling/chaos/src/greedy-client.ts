import { HeapBuffer } from '@copycat/buffer'
import { type Command, writeOperation } from '@copycat/protocol'
import {
  commandFrameHeaderBytes,
  decodeRegisterResponse,
  decodeResponse,
  encodeCommandFrameHeader,
  encodeRegisterRequest,
  finishRecord,
  MessageType,
  recordHeaderBytes,
  sessionKeyBytes,
  writeRecordHeader,
} from '@copycat/protocol/wire'
import { Serializer } from '@copycat/serializer'
import type { Connection } from '@copycat/transport'
import { CopycatError, type SessionId } from '@copycat/utils'

const timeout = 30_000

/** A client that sends commands and never says that it has their results: the servers have to keep all of them. */
export class GreedyClient {
  /** Bytes that it has sent. */
  sentBytes = 0
  private readonly connection: Connection
  private readonly session: SessionId
  private nextSequence = 1

  private constructor(connection: Connection, session: SessionId) {
    this.connection = connection
    this.session = session
  }

  /** @param connection to the leader. @param name tells it from others. */
  static async open(connection: Connection, name: number): Promise<GreedyClient> {
    const key = new Uint8Array(sessionKeyBytes)
    new DataView(key.buffer).setUint32(0, name)
    const request = encodeRegisterRequest({ key, timeout: 600_000, replaces: 0, replacedKey: key })
    const answer = await connection.request(MessageType.register, [request], { timeout })
    return new GreedyClient(connection, decodeRegisterResponse(decodeResponse(answer)).session)
  }

  /** Sends a command so many times, in one message. @returns the code of the error if the leader has refused them. */
  async send(command: Command<unknown>, count: number): Promise<string | undefined> {
    const out = HeapBuffer.allocate(64, 1024)
    writeOperation(command, out, new Serializer())

    const operation = out.flip().readBytes(out.remaining)
    const recordBytes = recordHeaderBytes + operation.length
    const frame = new Uint8Array(count * recordBytes)
    const view = new DataView(frame.buffer)

    for (let at = 0; at < count; at++) {
      const start = at * recordBytes
      frame.set(operation, writeRecordHeader(view, start, this.session, this.nextSequence + at, undefined))
      finishRecord(view, start, start + recordBytes)
    }

    const header = encodeCommandFrameHeader({ session: this.session, firstSequence: this.nextSequence, count })
    this.sentBytes += commandFrameHeaderBytes + frame.length

    try {
      decodeResponse(await this.connection.request(MessageType.commands, [header, frame], { timeout }))
    } catch (error) {
      if (CopycatError.is(error)) return error.code
      throw error
    }

    this.nextSequence += count
    return undefined
  }
}
