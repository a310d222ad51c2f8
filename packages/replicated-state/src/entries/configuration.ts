import { HeapBuffer } from '@copycat/buffer'
import { type Member, ProtocolError } from '@copycat/protocol'
import type { ClientLimits } from '@copycat/utils'
import type { ClusterLimits, Configuration, LimitedClient, Server } from '@copycat/raft-types'
import { clientLimitRules, clusterLimitNames } from './cluster-limits.ts'

/** The maximum size of an encoded configuration, in bytes. */
const maxConfigurationBytes = 1 << 20

const roles: readonly Pick<Server, 'role' | 'isPromotionDeferred'>[] = [
  { role: 'voter' },
  { role: 'learner' },
  { role: 'learner', isPromotionDeferred: true },
]
const marks: readonly Server['targetRole'][] = [undefined, 'voter', 'learner', 'removed']

/** The flag bits in the first byte of an encoded configuration. */
const leasesFlag = 1
const limitsFlag = 2
const jointFlag = 4
const clientsFlag = 8
const removedFlag = 16
const assignedFlag = 32

const clientLimitNames = Object.keys(clientLimitRules) as (keyof ClientLimits)[]

/**
 * The body of a `configuration` block: u8 settings (bit 0: leases; bit 1: limits follow, a u64 each in the order of
 * `clusterLimitNames`; bit 2: joint; bit 3: limited clients follow), u16 count of servers; per server string incarnation
 * (empty: has never connected), u32 id, string host, u16 port, u8 role (low half: 0 voter, 1 learner, 2 learner whose promotion
 * is deferred; high half, target role: 0 none, 1 voter, 2 learner, 3 removed). A string is a varint of its length in bytes and
 * UTF-8.
 * With bit 4 of the settings, a u16 count of removed ids follows, and a u32 for each. With bit 5, a u16 count of assigned ids
 * follows, and for each the u32 id, string host and u16 port.
 */
export function encodeConfiguration({ servers, isJoint = false, removedIds, settings }: Configuration): Uint8Array {
  const { leases, limits, limitedClients, assignedIds } = settings

  let flags = 0
  if (leases) flags |= leasesFlag
  if (limits !== undefined) flags |= limitsFlag
  if (limitedClients !== undefined) flags |= clientsFlag
  if (assignedIds !== undefined) flags |= assignedFlag
  if (isJoint) flags |= jointFlag
  if (removedIds !== undefined) flags |= removedFlag

  const out = HeapBuffer.allocate(256, maxConfigurationBytes)
  out.writeUint8(flags)
  if (limits !== undefined) {
    for (const name of clusterLimitNames) out.writeSafeInteger(limits[name])
  }
  if (limitedClients !== undefined) writeLimitedClients(out, limitedClients)

  out.writeUint16(servers.length)
  for (const server of servers) {
    const { incarnation, id, host, port, targetRole } = server
    const role = roles.findIndex((each) => each.role === server.role && each.isPromotionDeferred === server.isPromotionDeferred)
    out
      .writeString(incarnation)
      .writeUint32(id)
      .writeString(host)
      .writeUint16(port)
      .writeUint8(role | (marks.indexOf(targetRole) << 4))
  }

  if (removedIds !== undefined) {
    out.writeUint16(removedIds.length)
    for (const id of removedIds) out.writeUint32(id)
  }

  if (assignedIds !== undefined) {
    out.writeUint16(assignedIds.length)
    for (const { id, host, port } of assignedIds) out.writeUint32(id).writeString(host).writeUint16(port)
  }

  return out.flip().readBytes(out.remaining)
}

/**
 * @throws {ProtocolError} when the bytes hold no configuration, or one with settings or roles that this version does not know.
 */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  const input = HeapBuffer.wrap(bytes)
  try {
    const flags = input.readUint8()
    const settings = {
      leases: (flags & leasesFlag) !== 0,
      ...((flags & limitsFlag) === 0 ? {} : { limits: readLimits(input) }),
      ...((flags & clientsFlag) === 0 ? {} : { limitedClients: readLimitedClients(input) }),
    }

    const servers = readList(input, readServer)
    const removed = (flags & removedFlag) === 0 ? {} : { removedIds: readList(input, () => input.readUint32()) }
    const assigned = (flags & assignedFlag) === 0 ? {} : { assignedIds: readList(input, readMember) }
    if (flags > (leasesFlag | limitsFlag | jointFlag | clientsFlag | removedFlag | assignedFlag) || input.remaining > 0)
      throw new RangeError('it contains fields that this version does not know')

    return {
      servers,
      settings: { ...settings, ...assigned },
      ...removed,
      ...((flags & jointFlag) === 0 ? {} : { isJoint: true }),
    }
  } catch (error) {
    throw new ProtocolError('a configuration is malformed', { cause: error })
  }
}

function readList<T>(input: HeapBuffer, readItem: (input: HeapBuffer) => T): T[] {
  const items: T[] = []
  for (let count = input.readUint16(); count > 0; count--) items.push(readItem(input))
  return items
}

function readLimits(input: HeapBuffer): ClusterLimits {
  return Object.fromEntries(clusterLimitNames.map((name) => [name, input.readSafeInteger()])) as unknown as ClusterLimits
}

/**
 * Encodes the per-client limits: a u16 count; for each client its name, and for each limit a u8 that says whether a u64 follows.
 */
function writeLimitedClients(out: HeapBuffer, clients: readonly LimitedClient[]): void {
  out.writeUint16(clients.length)
  for (const [client, limits] of clients) {
    out.writeString(client)
    for (const limit of clientLimitNames.map((name) => limits[name])) {
      out.writeUint8(limit === undefined ? 0 : 1)
      if (limit !== undefined) out.writeSafeInteger(limit)
    }
  }
}

function readLimitedClients(input: HeapBuffer): LimitedClient[] {
  const readLimit = (name: string): [string, number][] => (input.readUint8() === 0 ? [] : [[name, input.readSafeInteger()]])
  const clients: LimitedClient[] = []
  for (let count = input.readUint16(); count > 0; count--) {
    const client = input.readString()
    const limits = Object.fromEntries(clientLimitNames.flatMap(readLimit))
    clients.push([client, limits])
  }
  return clients
}

function readMember(input: HeapBuffer): Member {
  return { id: input.readUint32(), host: input.readString(), port: input.readUint16() }
}

function readServer(input: HeapBuffer): Server {
  const server = { incarnation: input.readString(), ...readMember(input) }
  const bits = input.readUint8()
  const role = roles[bits & 15]
  const mark = bits >> 4
  if (role === undefined || mark >= marks.length) throw new RangeError(`server ${server.id} has an unknown role`)

  const targetRole = marks[mark]
  return { ...server, ...role, ...(targetRole === undefined ? {} : { targetRole }) }
}
