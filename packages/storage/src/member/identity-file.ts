import { HeapBuffer } from '@copycat/buffer'
import type { Context } from '@copycat/utils'
import { publishFile } from '../durable-files.ts'
import { StorageCorruptionError } from '../errors.ts'
import type { FileSystem } from '../file-system.ts'
import { checkFormatVersion, formatVersion } from '../format-version.ts'
import { readBootstrap, writeBootstrap } from './bootstrap.ts'
import type { Identity } from './member-storage.ts'

const magic = 0x44494343 // 'CCID'
const maxFileBytes = 1 << 20

/** What the file `identity` holds. */
export interface StoredIdentity extends Identity {
  /** Whether the cluster has other voters, from which this member could fetch its data again. */
  readonly hasOtherVoters: boolean
}

/**
 * Reads the file `identity`. Its format: u32 magic, u32 version, u32 length of the rest before the checksum, u32 member, string
 * incarnation, the bootstrap ({@link writeBootstrap}), u8 whether there are other voters, string id of the cluster that claims
 * this member (empty: none), u32 CRC of everything before.
 * @returns undefined when there is no such file.
 */
export async function readIdentity(
  fileSystem: FileSystem,
  directory: string,
  context: Pick<Context, 'checksum'>,
): Promise<StoredIdentity | undefined> {
  if (!(await fileSystem.list(directory)).includes('identity')) return undefined

  const path = `${directory}/identity`
  const file = await fileSystem.open(path)
  try {
    const bytes = await file.read(0, maxFileBytes)
    const input = HeapBuffer.wrap(bytes)
    if (bytes.length < 16 || input.readUint32() !== magic)
      throw new StorageCorruptionError(path, 0, 0, 'this is not an identity file')

    const version = input.readUint32()
    const end = 12 + input.readUint32()
    if (end + 4 > bytes.length || input.readUint32(end) !== context.checksum(bytes.subarray(0, end))) {
      throw new StorageCorruptionError(path, 0, 0, 'the checksum does not match')
    }

    // The version is checked after the checksum, so that corruption is not mistaken for a newer format. Every format version
    // keeps the magic, version, length and checksum in these places.
    checkFormatVersion(path, version)
    return decode(input)
  } finally {
    await file.close()
  }
}

/**
 * Replaces the file `identity` by a new one. Durable when the promise resolves.
 * @param name a file name to write instead of `identity`.
 */
export async function writeIdentity(
  fileSystem: FileSystem,
  directory: string,
  identity: StoredIdentity,
  context: Context,
  name: string = 'identity',
): Promise<void> {
  await publishFile(fileSystem, `${directory}/${name}`, (file) => file.write(encode(identity, context), 0))
}

function decode(input: HeapBuffer): StoredIdentity {
  const memberId = input.readUint32()
  const incarnation = input.readString()
  const identity = { memberId, incarnation, bootstrap: readBootstrap(input), hasOtherVoters: input.readUint8() === 1 }
  const conflictingClusterId = input.readString()
  return conflictingClusterId === '' ? identity : { ...identity, conflictingClusterId }
}

function encode(identity: StoredIdentity, context: Context): Uint8Array {
  const out = HeapBuffer.allocate(512, maxFileBytes)
  out.writeUint32(magic).writeUint32(formatVersion).writeUint32(0)
  out.writeUint32(identity.memberId).writeString(identity.incarnation)
  writeBootstrap(out, identity.bootstrap)
  out.writeUint8(identity.hasOtherVoters ? 1 : 0).writeString(identity.conflictingClusterId ?? '')

  const end = out.position
  out.writeUint32(end - 12, 8)
  const bytes = out.bytes.subarray(0, end)
  out.writeUint32(context.checksum(bytes))
  return out.flip().readBytes(out.remaining)
}
