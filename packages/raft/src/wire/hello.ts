import { HeapBuffer } from '@copycat/buffer'
import { ProtocolError } from '@copycat/protocol'
import type { LogPosition } from '@copycat/raft-types'
import { readCapabilities, writeCapabilities } from '@copycat/replicated-state'
import type { Capabilities } from '@copycat/state-machine/runtime'
import type { BootstrapRecord } from '@copycat/storage'
import { readBootstrap, writeBootstrap } from '@copycat/storage/internal'
import type { MemberId } from '@copycat/utils'

/** The range of versions of the server-to-server protocol that this release supports. */
export const serverVersions: { readonly min: number; readonly max: number } = Object.freeze({ min: 3, max: 3 })

/**
 * The handshake message between two servers. On the wire: u16 version min, u16 version max, u32 features, u32 member, u32 to,
 * string incarnation, string host, u16 port, u64 bytes of memory, the bootstrap ({@link writeBootstrap}); the capabilities;
 * string backup, u64 wall clock, u8 whether the receiver is listed, u32 process id,
 * u16 count of initial members, and a u32 id for each; u64 index and u64 term of `otherVotersAt`, and the same of `receiverHad`.
 * Strings are a varint of their length in bytes and UTF-8.
 */
export interface Hello {
  readonly minVersion: number
  readonly maxVersion: number
  /** Bit set of optional features; none yet. */
  readonly features: number
  readonly memberId: MemberId
  /** The member that the sender expects at the other end. */
  readonly to: MemberId
  readonly incarnation: string
  /** A random number for each start of the sender. It tells apart two processes that run on copies of one directory. */
  readonly processId: number
  /** Where the sender listens. */
  readonly host: string
  readonly port: number
  /** Bytes of memory that the sender has for the state. Absent, and 0 on the wire: it has no limit. */
  readonly memoryBytes?: number
  readonly bootstrap: BootstrapRecord | undefined
  /** The resource types, code revisions and operations that the sender can run. */
  readonly capabilities: Capabilities
  /** The id of the backup that the sender wants to restore, or empty. */
  readonly backup: string
  /** The sender's wall clock, in integer milliseconds since 1970. */
  readonly wall: number
  /** Whether the sender's configuration has a member with the id `to`. */
  readonly listsReceiver: boolean
  /** The ids with which the sender would bootstrap a cluster, in ascending order. Empty: it never bootstraps one. */
  readonly initialMembers: readonly MemberId[]
  /** The position of the sender's configuration, if that has a voter other than `to`. Otherwise absent, and 0 on the wire. */
  readonly otherVotersAt?: LogPosition
  /** The last entry that `to` is known to have stored. If there is none, it is absent, and 0 on the wire. */
  readonly receiverHad?: LogPosition
}

/** The bytes of memory that a member has announced for the state. */
export interface MemberMemory {
  readonly member: MemberId
  readonly bytes: number
}

export function encodeHello(hello: Hello): Uint8Array {
  const out = HeapBuffer.allocate(512, 1 << 20)
  out
    .writeUint16(hello.minVersion)
    .writeUint16(hello.maxVersion)
    .writeUint32(hello.features)
    .writeUint32(hello.memberId)
    .writeUint32(hello.to)
  out.writeString(hello.incarnation).writeString(hello.host).writeUint16(hello.port)
  out.writeSafeInteger(hello.memoryBytes ?? 0)

  writeBootstrap(out, hello.bootstrap)
  writeCapabilities(out, hello.capabilities)
  out.writeString(hello.backup).writeSafeInteger(hello.wall).writeUint8(Number(hello.listsReceiver))
  out.writeUint32(hello.processId).writeUint16(hello.initialMembers.length)
  for (const id of hello.initialMembers) out.writeUint32(id)
  out.writeSafeInteger(hello.otherVotersAt?.index ?? 0).writeSafeInteger(hello.otherVotersAt?.term ?? 0)
  out.writeSafeInteger(hello.receiverHad?.index ?? 0).writeSafeInteger(hello.receiverHad?.term ?? 0)

  return out.flip().readBytes(out.remaining)
}

/** @throws {ProtocolError} */
export function decodeHello(bytes: Uint8Array): Hello {
  const input = HeapBuffer.wrap(bytes)
  try {
    const head = {
      minVersion: input.readUint16(),
      maxVersion: input.readUint16(),
      features: input.readUint32(),
      memberId: input.readUint32(),
      to: input.readUint32(),
      incarnation: input.readString(),
      host: input.readString(),
      port: input.readUint16(),
      ...memoryField(input.readSafeInteger()),
      bootstrap: readBootstrap(input),
    }

    const capabilities = readCapabilities(input)
    const backup = input.readString()
    const wall = input.readSafeInteger()
    const listsReceiver = input.readUint8() === 1
    const processId = input.readUint32()

    const initialMembers: MemberId[] = []
    for (let count = input.readUint16(); count > 0; count--) initialMembers.push(input.readUint32())

    const otherVotersAt = { index: input.readSafeInteger(), term: input.readSafeInteger() }
    const receiverHad = { index: input.readSafeInteger(), term: input.readSafeInteger() }

    const hello = { ...head, capabilities, backup, wall, listsReceiver, processId, initialMembers }
    return { ...hello, ...(otherVotersAt.index > 0 && { otherVotersAt }), ...(receiverHad.index > 0 && { receiverHad }) }
  } catch (error) {
    throw new ProtocolError('a hello is malformed', { cause: error })
  }
}

/** Builds the optional `memoryBytes` field of a hello. It is omitted for 0 and Infinity, which both mean no limit. */
export function memoryField(bytes: number): Pick<Hello, 'memoryBytes'> {
  return bytes === 0 || bytes === Infinity ? {} : { memoryBytes: bytes }
}
