/**
 * The messages between clients and servers, for those who implement either side. A request is sent with its {@link MessageType}.
 * Its response is wrapped by {@link encodeOk} or {@link encodeFailure}, and unwrapped by {@link decodeResponse}.
 *
 * This module is experimental, except for the names that stable modules re-export or use in their signatures.
 *
 * Most messages have an `encode…` and a `decode…` function. A frame of commands is written with `encodeCommandFrameHeader`,
 * `writeRecordHeader` and `finishRecord`, and read with `checkCommandFrame`, `payloadStart` and `recordEnd`. One of queries has
 * `encodeQueryFrameHeader` and `checkQueryFrame`. Both are answered with a `ResultsWriter`, and the answer is read with
 * `decodeResults`.
 *
 * @packageDocumentation
 */

// Message types, responses and errors.
export { MessageType } from './message-type.ts'
export {
  decodeResponse,
  decodeResults,
  encodeFailure,
  encodeOk,
  isOk,
  resultBytesOf,
  resultsAppliedIndex,
  resultsEventIndex,
  ResultsWriter,
} from './response.ts'
export type { OperationResult, ResultsHeader } from './response.ts'
export { decodeError, encodeError, errorAtRevision, maxErrorDataBytes } from './wire-error.ts'

// Sessions and their events.
export { decodeEvents, encodeEvents, eventsSession } from './event-batches.ts'
export type { EventBatch } from './event-batches.ts'
export { decodeSessionEnded, encodeSessionEnded } from './session-ended.ts'
export {
  decodeClusterView,
  decodeKeepAliveRequest,
  decodeKeepAliveResponse,
  decodeRegisterRequest,
  decodeRegisterResponse,
  decodeRevisionNotice,
  decodeUnregisterRequest,
  encodeClusterView,
  encodeKeepAliveRequest,
  encodeKeepAliveResponse,
  encodeRegisterRequest,
  encodeRegisterResponse,
  encodeRevisionNotice,
  encodeUnregisterRequest,
  requestSession,
  sessionKeyBytes,
} from './session-messages.ts'
export type { ClusterView, KeepAliveRequest, KeepAliveResponse, RegisterRequest, RegisterResponse } from './session-messages.ts'

// Commands and queries. A frame is a header followed by one record for each operation.
export { checkCommandFrame, commandFrameHeaderBytes, encodeCommandFrameHeader } from './command-frame.ts'
export type { CommandFrame } from './command-frame.ts'
export { checkQueryFrame, encodeQueryFrameHeader, queryFrameHeaderBytes } from './query-frame.ts'
export type { QueryFrame } from './query-frame.ts'
export {
  finishRecord,
  isRefused,
  payloadStart,
  recordEnd,
  recordAcknowledgedSequence,
  recordHeaderBytes,
  recordSequence,
  recordSession,
  refuseRecord,
  withPayload,
  writeRecordHeader,
} from './record.ts'

// Operators' calls.
export type { AdminCall } from './admin-methods.ts'
export {
  decodeJson,
  decodeAdminCall,
  decodeSnapshotRead,
  encodeJson,
  encodeAdminCall,
  encodeSnapshotRead,
} from './admin-methods.ts'
