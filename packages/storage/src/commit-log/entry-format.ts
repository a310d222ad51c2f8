import { writeSafeInteger } from '@copycat/buffer/internal'
import type { Block } from '@copycat/raft-types'

/** An entry as a segment stores it: a block of its own, whose body is a u32 length and the bytes. */
export type StoredEntry = Pick<Block, 'firstIndex' | 'body' | 'bodyCrc'>

const lengthBytes = 4

/** In the file of kept entries, each body follows its u64 index and its u32 checksum. Together they are a record. */
const recordHeaderBytes = 12

export function encodeBody(entry: Uint8Array): Uint8Array {
  const body = new Uint8Array(lengthBytes + entry.length)
  viewOf(body).setUint32(0, entry.length, true)
  body.set(entry, lengthBytes)
  return body
}

/** Returns a copy of the bytes that were appended. */
export function decodeBody(body: Uint8Array): Uint8Array {
  return new Uint8Array(body.subarray(lengthBytes))
}

export function recordBytes({ body }: StoredEntry): number {
  return recordHeaderBytes + body.length
}

export function encodeRecords(entries: readonly StoredEntry[]): Uint8Array {
  const size = entries.reduce((sum, entry) => sum + recordBytes(entry), 0)
  const bytes = new Uint8Array(size)
  const view = viewOf(bytes)

  let at = 0
  for (const entry of entries) {
    writeSafeInteger(view, at, entry.firstIndex)
    view.setUint32(at + 8, entry.bodyCrc, true)
    bytes.set(entry.body, at + recordHeaderBytes)
    at += recordBytes(entry)
  }
  return bytes
}

/**
 * Decodes the record at an offset, without verifying its checksum.
 * @returns undefined if the record doesn't end within `view`.
 */
export function decodeRecord(view: DataView, at: number): StoredEntry | undefined {
  const bodyStart = at + recordHeaderBytes
  if (bodyStart + lengthBytes > view.byteLength) return undefined

  const bodyBytes = lengthBytes + view.getUint32(bodyStart, true)
  if (bodyStart + bodyBytes > view.byteLength) return undefined

  return {
    // `readSafeInteger` would throw an error of its own for a corrupt index.
    firstIndex: view.getUint32(at + 4, true) * 2 ** 32 + view.getUint32(at, true),
    bodyCrc: view.getUint32(at + 8, true),
    body: new Uint8Array(view.buffer, view.byteOffset + bodyStart, bodyBytes),
  }
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}
