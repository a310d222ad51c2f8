import { HeapBuffer } from '@copycat/buffer'
import type { Context } from '@copycat/utils'
import type { AcknowledgedEntry } from '@copycat/raft-types'
import type { File, FileSystem } from '../file-system.ts'
import { formatVersion } from '../format-version.ts'

const magic = 0x4b414343 // 'CCAK'
const headerBytes = 12
const maxFileBytes = 1 << 20

/**
 * Stores which entries each server has acknowledged, so that this member can still send ack reports (which tell a server what it
 * had acknowledged) after a restart.
 *
 * The file is a best effort, and Raft does not depend on it. It is never synced, so a power cut may lose the last half minute. A
 * corrupt file counts as empty, and failed writes are ignored.
 */
export class AcknowledgedFile {
  /** The entries that the file held when it was opened. */
  readonly entries: readonly AcknowledgedEntry[]
  private readonly file: File | undefined
  private readonly context: Pick<Context, 'checksum'>
  private written: Uint8Array = new Uint8Array(0)

  private constructor(file: File | undefined, entries: readonly AcknowledgedEntry[], context: Pick<Context, 'checksum'>) {
    this.file = file
    this.entries = entries
    this.context = context
  }

  /** Never rejects. */
  static async open(fileSystem: FileSystem, directory: string, context: Pick<Context, 'checksum'>): Promise<AcknowledgedFile> {
    let file: File | undefined
    try {
      const exists = (await fileSystem.list(directory)).includes('acknowledged')
      file = await fileSystem.open(`${directory}/acknowledged`, { create: !exists })
      const bytes = await file.read(0, maxFileBytes)
      return new AcknowledgedFile(file, decode(bytes, context), context)
    } catch {
      return new AcknowledgedFile(file, [], context)
    }
  }

  store(entries: readonly AcknowledgedEntry[]): void {
    const bytes = encode(entries, this.context)
    if (bytes.length === this.written.length && bytes.every((byte, offset) => byte === this.written[offset])) return

    this.written = bytes
    try {
      this.file?.write(bytes, 0)
    } catch {
      // Ignore the failure (the disk may be full): the next change rewrites the whole file.
    }
  }

  async close(): Promise<void> {
    await this.file?.close()
  }
}

/**
 * Format: u32 magic, u32 version, u32 length of the rest before the checksum, u16 number of entries, for each of them string
 * server, u64 term and u64 index, u32 CRC of everything before.
 */
function encode(entries: readonly AcknowledgedEntry[], context: Pick<Context, 'checksum'>): Uint8Array {
  const out = HeapBuffer.allocate(512, maxFileBytes)
  out.writeUint32(magic).writeUint32(formatVersion).writeUint32(0).writeUint16(entries.length)
  for (const { server, term, index } of entries) out.writeString(server).writeSafeInteger(term).writeSafeInteger(index)

  const end = out.position
  out.writeUint32(end - headerBytes, 8)
  out.writeUint32(context.checksum(out.bytes.subarray(0, end)))
  return out.flip().readBytes(out.remaining)
}

/** @returns nothing when the bytes are corrupt, or of a newer version. */
function decode(bytes: Uint8Array, context: Pick<Context, 'checksum'>): AcknowledgedEntry[] {
  const input = HeapBuffer.wrap(bytes)
  if (bytes.length < headerBytes || input.readUint32() !== magic || input.readUint32() > formatVersion) return []

  const end = headerBytes + input.readUint32()
  if (end + 4 > bytes.length || input.readUint32(end) !== context.checksum(bytes.subarray(0, end))) return []

  const entries: AcknowledgedEntry[] = []
  for (let left = input.readUint16(); left > 0; left--)
    entries.push({ server: input.readString(), term: input.readSafeInteger(), index: input.readSafeInteger() })
  return entries
}
