import type { HeapBuffer } from '@copycat/buffer'
import type { BootstrapRecord, InitialMember } from './member-storage.ts'

/**
 * Adds the incarnations (ids of their data directories) of initial members that were not known yet. A known incarnation never
 * changes.
 * @returns the same object when nothing was added.
 */
export function bootstrapWith(bootstrap: BootstrapRecord, met: readonly InitialMember[]): BootstrapRecord {
  const incarnationOf = (id: number): string => met.find((member) => member.id === id)?.incarnation ?? ''
  if (!bootstrap.members.some(({ id, incarnation }) => incarnation === '' && incarnationOf(id) !== '')) return bootstrap

  return {
    ...bootstrap,
    members: bootstrap.members.map((member) =>
      member.incarnation === '' ? { ...member, incarnation: incarnationOf(member.id) } : member,
    ),
  }
}

/**
 * Writes a bootstrap record, for the file `identity` and for a server's hello: string cluster id (empty: not bootstrapped), u16
 * number of initial members, for each of them u32 id and string incarnation (empty: not known yet), u64 time of the bootstrap (0:
 * unknown), u64 start index of a restore (0: not restored).
 */
export function writeBootstrap(out: HeapBuffer, bootstrap: BootstrapRecord = { clusterId: '', members: [] }): void {
  const { clusterId, members, bootstrappedAt = 0, restoredAtIndex = 0 } = bootstrap
  out.writeString(clusterId).writeUint16(members.length)
  for (const member of members) out.writeUint32(member.id).writeString(member.incarnation)
  out.writeSafeInteger(bootstrappedAt).writeSafeInteger(restoredAtIndex)
}

/** Reads what {@link writeBootstrap} has written. */
export function readBootstrap(input: HeapBuffer): BootstrapRecord | undefined {
  const clusterId = input.readString()
  const members: InitialMember[] = []
  for (let count = input.readUint16(); count > 0; count--)
    members.push({ id: input.readUint32(), incarnation: input.readString() })
  const bootstrappedAt = input.readSafeInteger()
  const restoredAtIndex = input.readSafeInteger()
  if (clusterId === '') return undefined

  return {
    clusterId,
    members,
    ...(bootstrappedAt === 0 ? {} : { bootstrappedAt }),
    ...(restoredAtIndex === 0 ? {} : { restoredAtIndex }),
  }
}
