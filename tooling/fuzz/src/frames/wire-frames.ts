import { batchHeaderBytes, type FrameKind } from '@copycat/transport-stream'
import { type Checksum, frameHeaderBytes } from '@copycat/transport-stream/test/white-box'

/** Number of bytes before the body, in a batch of one frame. */
export const headersBytes: number = batchHeaderBytes + frameHeaderBytes

/** Creates a batch of one frame with a correct checksum. */
export function frameOf(kind: FrameKind, type: number, correlation: number, body: Uint8Array, checksum: Checksum): Uint8Array {
  const batch = new Uint8Array(headersBytes + body.length)
  const view = new DataView(batch.buffer)
  view.setUint8(batchHeaderBytes + 4, kind)

  view.setUint16(batchHeaderBytes + 6, type, true)
  view.setUint32(batchHeaderBytes + 8, correlation, true)
  batch.set(body, headersBytes)
  repairFrame(batch, checksum)
  return batch
}

/** Joins the frames of several batches in one batch. */
export function batchOf(batches: readonly Uint8Array[], checksum: Checksum): Uint8Array {
  const batch = new Uint8Array(
    Buffer.concat([new Uint8Array(batchHeaderBytes), ...batches.map((one) => one.subarray(batchHeaderBytes))]),
  )
  repairBatch(batch, checksum)
  return batch
}

/**
 * Corrects the lengths and the checksum of a changed batch of one frame. Returns false if the batch is too short for its headers.
 */
export function repairFrame(batch: Uint8Array, checksum: Checksum): boolean {
  if (batch.length < headersBytes) return false
  viewOf(batch).setUint32(batchHeaderBytes, batch.length - headersBytes, true)
  return repairBatch(batch, checksum)
}

/**
 * Corrects the length and the checksum of a changed batch, but not its frames. Returns false if it is too short for its header.
 */
export function repairBatch(batch: Uint8Array, checksum: Checksum): boolean {
  if (batch.length < batchHeaderBytes) return false

  const view = viewOf(batch)
  view.setUint32(4, batch.length - batchHeaderBytes, true)
  view.setUint32(0, checksum(batch.subarray(4)), true)
  return true
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}
