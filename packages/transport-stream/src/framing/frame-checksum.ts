import type { Checksum } from './frame.ts'

/** Above this many bytes, the context's native checksum is faster. For fewer, its call overhead exceeds the calculation. */
const maxSmallBytes = 256

/** Eight tables with 256 entries: the checksums of a byte that is followed by zero to seven zeros ("slicing by 8"). */
const tables: Int32Array = buildTables()

/**
 * CRC-32 of `bytes` from `start` to `end`, continued from `seed`. The result equals that of `checksum`, but is faster for few
 * bytes.
 */
export function frameChecksum(checksum: Checksum, bytes: Uint8Array, start: number, end: number, seed: number): number {
  if (end - start >= maxSmallBytes) return checksum(bytes.subarray(start, end), seed)

  let crc = ~seed
  let offset = start
  for (; end - offset >= 8; offset += 8) {
    // These table lookups do not depend on the running CRC, so the processor can execute them in parallel with the others.
    const ahead =
      tables[768 + bytes[offset + 4]!]!
      ^ tables[512 + bytes[offset + 5]!]!
      ^ (tables[256 + bytes[offset + 6]!]! ^ tables[bytes[offset + 7]!]!)
    crc =
      tables[1792 + ((crc ^ bytes[offset]!) & 0xff)]!
      ^ tables[1536 + (((crc >>> 8) ^ bytes[offset + 1]!) & 0xff)]!
      ^ (tables[1280 + (((crc >>> 16) ^ bytes[offset + 2]!) & 0xff)]! ^ tables[1024 + ((crc >>> 24) ^ bytes[offset + 3]!)]!)
      ^ ahead
  }

  for (; offset < end; offset++) crc = (crc >>> 8) ^ tables[(crc ^ bytes[offset]!) & 0xff]!
  return ~crc >>> 0
}

function buildTables(): Int32Array {
  const result = new Int32Array(8 * 256)
  for (let value = 0; value < 256; value++) {
    let crc = value
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ 0xedb88320
    result[value] = crc
  }

  for (let place = 256; place < result.length; place++) {
    const before = result[place - 256]!
    result[place] = (before >>> 8) ^ result[before & 0xff]!
  }
  return result
}
