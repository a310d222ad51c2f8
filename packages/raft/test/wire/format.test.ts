import type { RaftMessage } from '@copycat/consensus'
import { joinBytes } from '@copycat/utils'
import { describeGolden, type Sample, sample } from '@copycat-tooling/vitest-config/golden'
import { expect, it } from 'vitest'
import { decodeDiskReport, encodeDiskReport } from '../../src/wire/disk-report.ts'
import { decodeHello, encodeHello, type Hello } from '../../src/wire/hello.ts'
import * as membership from '../../src/wire/membership.ts'
import {
  decodeRaftMessage,
  encodeRaftMessage,
  type FilledAppendEntries,
  type FilledInstallSnapshot,
} from '../../src/wire/raft-message.ts'
import { decodeDrainStatus, encodeDrainStatus } from '../../src/wire/drain-status.ts'
import { forwardedOffset, ServerMessageType } from '../../src/wire/server-message-type.ts'
import { decodeStopNotification, encodeStopNotification } from '../../src/wire/stop-notification.ts'

const wall = 1_700_000_000_000
const bodyCrc = 0x0a0b_0c0d

/** The first byte of the sample is the type of the message. */
function raft(message: RaftMessage | FilledAppendEntries | FilledInstallSnapshot): Sample {
  const encode = (): Uint8Array => {
    const { type, parts } = encodeRaftMessage(message, wall)
    return joinBytes([Uint8Array.of(type), ...parts])
  }
  return sample(message, encode, (bytes) => decodeRaftMessage(bytes[0]!, bytes.subarray(1), () => bodyCrc))
}

function change(request: membership.MembershipRequest): Sample {
  return sample(request, membership.encodeMembershipRequest, membership.decodeMembershipRequest)
}

function answer(value: membership.MembershipAnswer): Sample {
  return sample(value, membership.encodeMembershipAnswer, membership.decodeMembershipAnswer)
}

const blocks = (['commands', 'noop', 'configuration', 'session', 'tick', 'control'] as const).map((kind, at) => ({
  kind,
  firstIndex: 301 + 2 * at,
  count: 2,
  term: 7,
  time: wall,
  body: Uint8Array.of(at),
  bodyCrc,
}))

const hello: Hello = {
  minVersion: 1,
  maxVersion: 2,
  features: 0,
  memberId: 3,
  to: 4,
  incarnation: 'a1',
  host: 'hé',
  port: 5001,
  bootstrap: undefined,
  capabilities: new Map(),
  backup: '',
  wall,
  listsReceiver: false,
  processId: 7,
  initialMembers: [3, 4, 5],
}

const memberHello: Hello = {
  ...hello,
  memoryBytes: 2 ** 32,
  bootstrap: { clusterId: 'c1', members: [{ id: 3, incarnation: 'a1' }], bootstrappedAt: wall, restoredAtIndex: 300 },
  capabilities: new Map([['map', { revision: 2, operations: new Map([['put', 1]]) }]]),
  backup: 'b1',
  listsReceiver: true,
  otherVotersAt: { index: 70, term: 3 },
  receiverHad: { index: 90, term: 4 },
  initialMembers: [],
}

const join = { type: 'join', member: { id: 4, host: 'hé', port: 5001 }, role: 'voter', replaces: 3 } as const
const position = { term: 7, lastLogIndex: 300, lastLogTerm: 6 }
const disk = { freeBytes: 2 ** 40, neededBytes: 5, lastIndex: 300 }

describeGolden(new URL('../golden/formats.json', import.meta.url), {
  'hello of a new server': sample(hello, encodeHello, decodeHello),
  'hello of a member': sample(memberHello, encodeHello, decodeHello),
  'PreVote request': raft({ type: 'PreVoteRequest', ...position, round: 3 }),
  'PreVote response': raft({ type: 'PreVoteResponse', term: 7, granted: true, round: 3 }),
  'RequestVote request': raft({ type: 'RequestVoteRequest', ...position, transfer: true }),
  'RequestVote response': raft({ type: 'RequestVoteResponse', term: 7, granted: true }),
  'AppendEntries request': raft({
    type: 'AppendEntriesRequest',
    term: 7,
    prevLogIndex: 300,
    prevLogTerm: 6,
    commitIndex: 299,
    round: 3,
    respond: true,
    blocks,
  }),
  'AppendEntries response': raft({
    type: 'AppendEntriesResponse',
    term: 7,
    success: true,
    matchIndex: 300,
    round: 3,
    rejectedIndex: 4,
    hintIndex: 5,
    hintTerm: 6,
  }),
  'InstallSnapshot request': raft({
    type: 'InstallSnapshotRequest',
    term: 7,
    lastIndex: 300,
    lastTerm: 6,
    size: 9,
    offset: 5,
    round: 3,
    chunk: Uint8Array.of(1, 2),
  }),
  'InstallSnapshot response': raft({ type: 'InstallSnapshotResponse', term: 7, lastIndex: 300, offset: 5, round: 3 }),
  TimeoutNow: raft({ type: 'TimeoutNowRequest', term: 7 }),
  ReceivingReport: raft({ type: 'ReceivingReport', term: 7 }),
  'ack report': raft({
    type: 'AckReport',
    ...position,
    hasLostWrites: true,
    acknowledged: [{ server: 'a1', term: 5, index: 9 }],
  }),
  'full disk': sample({ pressure: 'full', ...disk }, encodeDiskReport, decodeDiskReport),
  'low disk space': sample({ pressure: 'low-space', ...disk }, encodeDiskReport, decodeDiskReport),
  'join by an operator': change({ ...join, role: 'learner' }),
  'join by the server': change({ ...join, requester: { incarnation: 'a1', isNew: true, listedAt: { index: 300, term: 6 } } }),
  promotion: change({ type: 'role', id: 4, role: 'voter' }),
  removal: change({ type: 'role', id: 4, role: 'removed' }),
  'change that is done': answer({ isDone: true }),
  'change that is not done': answer({ isDone: false, reason: 'nö' }),
  stop: sample(
    { isOutdated: false, reason: 'nö' },
    ({ reason }) => encodeStopNotification(new Error(reason)),
    decodeStopNotification,
  ),
})

it('messages keep their type numbers', () => {
  expect(forwardedOffset).toBe(128)
  expect(ServerMessageType).toMatchObject({
    hello: 64,
    readIndex: 72,
    sessionList: 73,
    endSession: 74,
    diskPressure: 77,
    connections: 78,
    membership: 79,
    removed: 80,
    stopped: 91,
    unreadable: 92,
    drainStatus: 93,
  })
})

it.each([
  [0, { isLeaving: false, hasWork: false, isBusy: false }],
  [1, { isLeaving: true, hasWork: false, isBusy: false }],
  [2, { isLeaving: false, hasWork: true, isBusy: false }],
  [4, { isLeaving: false, hasWork: false, isBusy: true }],
])('a drain status has its bits in the byte %i, and may get more', (byte, status) => {
  expect(encodeDrainStatus(status)).toEqual(Uint8Array.of(byte))
  expect(decodeDrainStatus(Uint8Array.of(byte | 8, 9))).toEqual(status)
})
