import { CopycatError, joinBytes } from '@copycat/utils'
import { describeGolden, sample } from '@copycat-tooling/vitest-config/golden'
import { expect, it } from 'vitest'
import { ApplicationError, Consistency, NotLeaderError, SessionExpiredError } from '../src/index.ts'
import { SequenceError } from '../src/errors.ts'
import * as wire from '../src/wire.ts'

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
const key = (first: number): Uint8Array => Uint8Array.from({ length: 16 }, (_, at) => first + at)

const register = { key: key(1), timeout: 5_000, replaces: 300, replacedKey: key(32) }
const view = { leader: 2, members: [{ id: 2, host: 'hé', port: 5001 }], clusterId: 'c1' }

interface CommandRecord {
  readonly acknowledged: number | undefined
  readonly isRefused: boolean
  readonly payload: Uint8Array
}

/** A frame with the one command 7 of session 300. */
function encodeCommands({ acknowledged, isRefused, payload }: CommandRecord): Uint8Array {
  const space = new Uint8Array(64)
  const start = wire.writeRecordHeader(viewOf(space), 0, 300, 7, acknowledged)
  space.set(payload, start)
  wire.finishRecord(viewOf(space), 0, start + payload.length)

  const record = isRefused ? wire.refuseRecord(space, 0, payload) : space.subarray(0, start + payload.length)
  return joinBytes([wire.encodeCommandFrameHeader({ session: 300, firstSequence: 7, count: 1 }), record])
}

function decodeCommands(bytes: Uint8Array): CommandRecord {
  expect(wire.checkCommandFrame(bytes, viewOf(bytes))).toEqual({ session: 300, firstSequence: 7, count: 1 })
  const at = wire.commandFrameHeaderBytes
  return {
    acknowledged: wire.recordAcknowledgedSequence(viewOf(bytes), at),
    isRefused: wire.isRefused(bytes, at),
    payload: bytes.slice(wire.payloadStart(bytes, at)),
  }
}

function queries(consistency: Consistency, maxStaleness: number | undefined): ReturnType<typeof sample> {
  return sample(
    { session: 300, index: 2 ** 40, sequence: 7, consistency, maxStaleness, count: 1 },
    (frame) => joinBytes([wire.encodeQueryFrameHeader(frame), Uint8Array.of(1, 0, 0, 0, 9)]),
    (bytes) => wire.checkQueryFrame(bytes, viewOf(bytes)),
  )
}

interface Results {
  readonly appliedIndex: number
  readonly eventIndex: number
  readonly results: readonly wire.OperationResult[]
}

function encodeResults({ appliedIndex, eventIndex, results }: Results): Uint8Array {
  const writer = new wire.ResultsWriter(64)
  for (const result of results) writer.add(result)
  return writer.finish(appliedIndex, eventIndex)
}

function decodeResults(bytes: Uint8Array): Results {
  const results: wire.OperationResult[] = []
  const add = (_: number, result: wire.OperationResult): void => void results.push(result)
  const { appliedIndex, eventIndex } = wire.decodeResults(bytes, 3, { value: add, error: add })
  return { appliedIndex, eventIndex, results }
}

function decodeFailure(bytes: Uint8Array): unknown {
  try {
    return wire.decodeResponse(bytes)
  } catch (error) {
    return error
  }
}

function failure(error: CopycatError): ReturnType<typeof sample> {
  return sample(error, (value) => joinBytes(wire.encodeFailure(value)), decodeFailure)
}

/** These two errors make their own messages, which may change. A reader takes only their numbers. */
function withMessage<E extends CopycatError>(error: E): E {
  return Object.assign(error, { message: 'm' })
}

function numberedFailure(error: NotLeaderError | SequenceError): ReturnType<typeof sample> {
  const decode = (bytes: Uint8Array): CopycatError => withMessage(decodeFailure(bytes) as CopycatError)
  return { ...failure(withMessage(error)), decode }
}

describeGolden(new URL('golden/formats.json', import.meta.url), {
  register: sample(register, wire.encodeRegisterRequest, wire.decodeRegisterRequest),
  'register with a name': sample({ ...register, name: 'wéb' }, wire.encodeRegisterRequest, wire.decodeRegisterRequest),
  'answer to register': sample(
    { session: 300, timeout: 5_000, ...view },
    wire.encodeRegisterResponse,
    wire.decodeRegisterResponse,
  ),
  'answer to register between members': sample(
    { session: 300, timeout: 5_000, ...view, revision: 2 },
    wire.encodeRegisterResponse,
    wire.decodeRegisterResponse,
  ),
  revision: sample(2, wire.encodeRevisionNotice, wire.decodeRevisionNotice),
  'keep-alive': sample(
    { session: 300, acknowledgedSequence: 7, eventIndex: 2 ** 40, binding: 2, key: key(1) },
    wire.encodeKeepAliveRequest,
    wire.decodeKeepAliveRequest,
  ),
  'answer to keep-alive': sample({ eventIndex: 9, ...view }, wire.encodeKeepAliveResponse, wire.decodeKeepAliveResponse),
  unregister: sample(300, wire.encodeUnregisterRequest, wire.decodeUnregisterRequest),
  command: sample({ acknowledged: undefined, isRefused: false, payload: key(1) }, encodeCommands, decodeCommands),
  'command that acknowledges': sample({ acknowledged: 6, isRefused: false, payload: key(1) }, encodeCommands, decodeCommands),
  'refused command': sample({ acknowledged: undefined, isRefused: true, payload: key(1) }, encodeCommands, decodeCommands),
  'linearizable query': queries(Consistency.LINEARIZABLE, undefined),
  'query by lease': queries(Consistency.LINEARIZABLE_LEASE, undefined),
  'serializable query': queries(Consistency.SERIALIZABLE, 2_000),
  'query of any staleness': queries(Consistency.SERIALIZABLE, Infinity),
  results: sample(
    { appliedIndex: 301, eventIndex: 9, results: [undefined, Uint8Array.of(1, 2), new ApplicationError('nö')] },
    encodeResults,
    decodeResults,
  ),
  events: sample(
    {
      session: 300,
      binding: 2,
      batches: [
        { index: 9, previousIndex: 4, events: [Uint8Array.of(1), Uint8Array.of(2, 3)] },
        { index: 12, previousIndex: 9, events: [] },
      ],
    },
    wire.encodeEvents,
    wire.decodeEvents,
  ),
  'session ended': sample(
    { session: 300, error: new SessionExpiredError('m') },
    wire.encodeSessionEnded,
    wire.decodeSessionEnded,
  ),
  'cluster view': sample(view, wire.encodeClusterView, wire.decodeClusterView),
  'cluster view without an id': sample({ leader: 0, members: [] }, wire.encodeClusterView, wire.decodeClusterView),
  'admin call': sample({ method: 'remove', args: [3, undefined] }, wire.encodeAdminCall, wire.decodeAdminCall),
  'admin call with a name': sample({ method: 'snapshot', args: [], name: 'ops' }, wire.encodeAdminCall, wire.decodeAdminCall),
  'read of a snapshot': sample({ index: 300, offset: 2 ** 40 }, wire.encodeSnapshotRead, wire.decodeSnapshotRead),
  success: sample(Uint8Array.of(7), (content) => joinBytes(wire.encodeOk(content)), wire.decodeResponse),
  failure: failure(new CopycatError('COPYCAT_OF_A_LATER_VERSION', 'm', { outcome: 'unknown' })),
  'failure with data': failure(new ApplicationError('m', { code: 'TAKEN', data: { seat: 'a' }, outcome: 'applied' })),
  'failure that names the leader': numberedFailure(new NotLeaderError(3)),
  'failure that names a sequence': numberedFailure(new SequenceError(7)),
})

it('messages keep their type numbers', () => {
  expect(wire.MessageType).toEqual({
    register: 1,
    keepAlive: 2,
    unregister: 3,
    commands: 4,
    queries: 5,
    events: 6,
    sessionEnded: 7,
    cluster: 8,
    admin: 9,
    readSnapshot: 10,
    revision: 11,
    draining: 12,
  })
})
