import { putSafeInteger, putUint32, takeSafeInteger, takeUint32 } from '@copycat/buffer/internal'
import type { AppendEntriesRequest, InstallSnapshotRequest, RaftMessage } from '@copycat/consensus'
import { ProtocolError } from '@copycat/protocol'
import type { Block, BlockKind } from '@copycat/raft-types'
import { ConfigurationError } from '@copycat/utils'
import { decodeAckReport, encodeAckReport } from './ack-report.ts'
import { ServerMessageType } from './server-message-type.ts'

/** An AppendEntriesRequest with the bytes of its entries. The core's own type has only their index ranges. */
export interface FilledAppendEntries extends AppendEntriesRequest {
  readonly blocks: readonly Block[]
}

/** An InstallSnapshotRequest with its chunk. */
export interface FilledInstallSnapshot extends InstallSnapshotRequest {
  /** Bytes of the snapshot's file from `offset` on. */
  readonly chunk: Uint8Array
}

/** A message with its type on the wire. */
export interface EncodedMessage {
  readonly type: number
  readonly parts: readonly Uint8Array[]
}

/** The most bytes of blocks in one AppendEntriesRequest. A single larger block is still sent. */
export const maxAppendBytes: number = 1 << 20

/** The size in bytes, with all headers, of the largest message between members if commands have up to `maxEntrySize` bytes. */
export function maxRaftMessageBytes(maxEntrySize: number): number {
  return Math.max(maxAppendBytes, maxEntrySize) + 1_024
}

/** @throws {ConfigurationError} if the largest entry could be logged but not replicated, which would stop all later writes. */
export function checkFitsMessages(maxEntrySize: number, maxMessageBytes: number = Infinity): void {
  const needed = maxRaftMessageBytes(maxEntrySize)
  if (needed <= maxMessageBytes) return

  const rule = `needs a maxFrameBytes of at least ${needed} in each member's transport`
  throw new ConfigurationError(
    'maxEntrySize',
    maxEntrySize,
    rule,
    `a maxEntrySize of ${maxEntrySize} ${rule}, but one has ${maxMessageBytes}`,
  )
}

const kinds: readonly BlockKind[] = ['commands', 'noop', 'configuration', 'session', 'tick', 'control']

/** Bytes of an AppendEntriesRequest before its block headers. */
const appendHeaderBytes = 43
/** Bytes of an InstallSnapshotRequest before its chunk. */
const snapshotHeaderBytes = 48
/** Bytes of the header of one block. */
const blockHeaderBytes = 37

/**
 * Every message except an ack report consists of fixed fields, little endian, in the order of its type's declaration; u64 for
 * terms, indexes and rounds, u8 for booleans. The bodies of an AppendEntriesRequest follow its block headers as parts of their
 * own, and the chunk of an InstallSnapshotRequest follows its fields. They are never copied here.
 * @param wall the sender's wall clock. It is one more field of an AppendEntriesResponse, of which the core knows nothing.
 */
export function encodeRaftMessage(message: RaftMessage, wall: number = 0): EncodedMessage {
  switch (message.type) {
    case 'PreVoteRequest':
      return encodeFixed(ServerMessageType.preVoteRequest, [
        message.term,
        message.lastLogIndex,
        message.lastLogTerm,
        message.round,
      ])
    case 'PreVoteResponse':
      return encodeFixed(ServerMessageType.preVoteResponse, [message.term, Number(message.granted), message.round])
    case 'RequestVoteRequest':
      return encodeFixed(ServerMessageType.requestVoteRequest, [
        message.term,
        message.lastLogIndex,
        message.lastLogTerm,
        Number(message.transfer === true),
      ])
    case 'RequestVoteResponse':
      return encodeFixed(ServerMessageType.requestVoteResponse, [message.term, Number(message.granted)])
    case 'AppendEntriesRequest':
      return encodeAppendEntries(message as FilledAppendEntries)
    case 'AppendEntriesResponse':
      return encodeFixed(ServerMessageType.appendEntriesResponse, [
        message.term,
        Number(message.success),
        message.matchIndex,
        message.round,
        message.rejectedIndex,
        message.hintIndex,
        message.hintTerm,
        Math.max(0, Math.floor(wall)),
      ])
    case 'InstallSnapshotRequest': {
      const { type, parts } = encodeFixed(ServerMessageType.installSnapshotRequest, [
        message.term,
        message.lastIndex,
        message.lastTerm,
        message.size,
        message.offset,
        message.round,
      ])
      return { type, parts: [...parts, (message as FilledInstallSnapshot).chunk] }
    }
    case 'InstallSnapshotResponse':
      return encodeFixed(ServerMessageType.installSnapshotResponse, [
        message.term,
        message.lastIndex,
        message.offset,
        message.round,
      ])
    case 'TimeoutNowRequest':
      return encodeFixed(ServerMessageType.timeoutNowRequest, [message.term])
    case 'ReceivingReport':
      return encodeFixed(ServerMessageType.receivingReport, [message.term])
    case 'AckReport':
      return { type: ServerMessageType.ackReport, parts: [encodeAckReport(message)] }
  }
}

/**
 * Decodes a Raft message. Bodies and chunks are views of `bytes`. The checksums of bodies are verified. A chunk has none here:
 * whoever stores the snapshot verifies the whole file.
 * @throws {ProtocolError} if the bytes are not a valid message of this type.
 */
export function decodeRaftMessage(type: number, bytes: Uint8Array, checksum: (bytes: Uint8Array) => number): RaftMessage {
  if (type === ServerMessageType.appendEntriesRequest) return decodeAppendEntries(bytes, checksum)

  const field = (index: number): number => takeSafeInteger(bytes, 8 * index)
  const expect = (fields: number): void => {
    if (bytes.length !== 8 * fields) throw new ProtocolError(`a message of type ${type} has ${bytes.length} bytes`)
  }

  switch (type) {
    case ServerMessageType.preVoteRequest:
      expect(4)
      return { type: 'PreVoteRequest', term: field(0), lastLogIndex: field(1), lastLogTerm: field(2), round: field(3) }
    case ServerMessageType.preVoteResponse:
      expect(3)
      return { type: 'PreVoteResponse', term: field(0), granted: field(1) === 1, round: field(2) }
    case ServerMessageType.requestVoteRequest:
      expect(4)
      return {
        type: 'RequestVoteRequest',
        term: field(0),
        lastLogIndex: field(1),
        lastLogTerm: field(2),
        ...(field(3) === 1 ? { transfer: true } : {}),
      }
    case ServerMessageType.requestVoteResponse:
      expect(2)
      return { type: 'RequestVoteResponse', term: field(0), granted: field(1) === 1 }
    case ServerMessageType.appendEntriesResponse:
      expect(8)
      return {
        type: 'AppendEntriesResponse',
        term: field(0),
        success: field(1) === 1,
        matchIndex: field(2),
        round: field(3),
        rejectedIndex: field(4),
        hintIndex: field(5),
        hintTerm: field(6),
      }
    case ServerMessageType.installSnapshotRequest:
      return decodeInstallSnapshot(bytes)
    case ServerMessageType.installSnapshotResponse:
      expect(4)
      return { type: 'InstallSnapshotResponse', term: field(0), lastIndex: field(1), offset: field(2), round: field(3) }
    case ServerMessageType.timeoutNowRequest:
      expect(1)
      return { type: 'TimeoutNowRequest', term: field(0) }
    case ServerMessageType.receivingReport:
      expect(1)
      return { type: 'ReceivingReport', term: field(0) }
    case ServerMessageType.ackReport:
      return decodeAckReport(bytes)
    default:
      throw new ProtocolError(`no message has the type ${type}`)
  }
}

/** The sender's wall clock in the bytes of an AppendEntriesResponse that {@link decodeRaftMessage} has accepted. */
export function wallClockOf(bytes: Uint8Array): number {
  return takeSafeInteger(bytes, bytes.length - 8)
}

function encodeFixed(type: number, fields: readonly number[]): EncodedMessage {
  const bytes = new Uint8Array(8 * fields.length)
  for (let index = 0; index < fields.length; index++) putSafeInteger(bytes, 8 * index, fields[index]!)
  return { type, parts: [bytes] }
}

function encodeAppendEntries(message: FilledAppendEntries): EncodedMessage {
  const { blocks } = message
  // V8 keeps arrays of up to 64 bytes on its heap, so two of them cost much less than one that holds both headers.
  const header = new Uint8Array(appendHeaderBytes)
  putSafeInteger(header, 0, message.term)
  putSafeInteger(header, 8, message.prevLogIndex)
  putSafeInteger(header, 16, message.prevLogTerm)
  putSafeInteger(header, 24, message.commitIndex)
  putSafeInteger(header, 32, message.round)
  header[40] = Number(message.respond)
  header[41] = blocks.length
  header[42] = blocks.length >>> 8
  if (blocks.length === 0) return { type: ServerMessageType.appendEntriesRequest, parts: [header] }

  const blockHeaders = new Uint8Array(blocks.length * blockHeaderBytes)
  const parts: Uint8Array[] = [header, blockHeaders]
  let offset = 0
  for (const block of blocks) {
    blockHeaders[offset] = kinds.indexOf(block.kind)
    putSafeInteger(blockHeaders, offset + 1, block.firstIndex)
    putUint32(blockHeaders, offset + 9, block.count)
    putSafeInteger(blockHeaders, offset + 13, block.term)
    putSafeInteger(blockHeaders, offset + 21, block.time)
    putUint32(blockHeaders, offset + 29, block.body.length)
    putUint32(blockHeaders, offset + 33, block.bodyCrc)
    if (block.body.length > 0) parts.push(block.body)
    offset += blockHeaderBytes
  }

  return { type: ServerMessageType.appendEntriesRequest, parts }
}

function decodeAppendEntries(bytes: Uint8Array, checksum: (bytes: Uint8Array) => number): FilledAppendEntries {
  const count = bytes.length >= appendHeaderBytes ? bytes[41]! + 0x100 * bytes[42]! : 0
  let bodyStart = appendHeaderBytes + count * blockHeaderBytes
  if (bytes.length < bodyStart) throw new ProtocolError('an AppendEntriesRequest is truncated')

  const prevLogIndex = takeSafeInteger(bytes, 8)
  let nextIndex = prevLogIndex + 1
  const blocks: Block[] = []
  for (let block = 0; block < count; block++) {
    const offset = appendHeaderBytes + block * blockHeaderBytes
    const bodyEnd = bodyStart + takeUint32(bytes, offset + 29)
    const kind = kinds[bytes[offset]!]
    if (kind === undefined || bodyEnd > bytes.length) throw new ProtocolError('a block of an AppendEntriesRequest is malformed')

    const decoded: Block = {
      kind,
      firstIndex: takeSafeInteger(bytes, offset + 1),
      count: takeUint32(bytes, offset + 9),
      term: takeSafeInteger(bytes, offset + 13),
      time: takeSafeInteger(bytes, offset + 21),
      body: bytes.subarray(bodyStart, bodyEnd),
      bodyCrc: takeUint32(bytes, offset + 33),
    }
    if (decoded.firstIndex !== nextIndex || decoded.count === 0 || checksum(decoded.body) !== decoded.bodyCrc) {
      throw new ProtocolError('a block of an AppendEntriesRequest is corrupt')
    }

    blocks.push(decoded)
    nextIndex += decoded.count
    bodyStart = bodyEnd
  }
  if (bodyStart !== bytes.length) throw new ProtocolError('an AppendEntriesRequest is longer than its blocks')

  return {
    type: 'AppendEntriesRequest',
    term: takeSafeInteger(bytes, 0),
    prevLogIndex,
    prevLogTerm: takeSafeInteger(bytes, 16),
    blocks,
    commitIndex: takeSafeInteger(bytes, 24),
    round: takeSafeInteger(bytes, 32),
    respond: bytes[40] === 1,
  }
}

function decodeInstallSnapshot(bytes: Uint8Array): FilledInstallSnapshot {
  if (bytes.length <= snapshotHeaderBytes) throw new ProtocolError('an InstallSnapshotRequest has no chunk')

  const field = (index: number): number => takeSafeInteger(bytes, 8 * index)
  const chunk = bytes.subarray(snapshotHeaderBytes)
  const size = field(3)
  const offset = field(4)
  if (offset + chunk.length > size) throw new ProtocolError('a chunk extends past the end of its snapshot')

  return {
    type: 'InstallSnapshotRequest',
    term: field(0),
    lastIndex: field(1),
    lastTerm: field(2),
    size,
    offset,
    round: field(5),
    chunk,
  }
}
