import type { BufferOutput } from '@copycat/buffer'
import { OpaqueReader } from '@copycat/protocol/codecs'
import { hashNumber, hashText, memoryOf, mixHash } from '@copycat/state-machine'
import { createEncode } from '@copycat/state-machine/internal'
import type { LogIndex, SessionId } from '@copycat/utils'
import type { Expiry } from './expiry-index.ts'

/**
 * A stored value.
 * @experimental
 */
export interface StoredValue {
  readonly value: string
  /** Index of the log entry that wrote it. */
  readonly version: LogIndex
  /** Position of the key in the order of insertion. Never used twice. */
  readonly ordinal: number
  /** The session that owns the value: the value is removed when it ends. 0: none. */
  readonly owner: SessionId
}

/** How long one caller wants a value to stay: until its owner ends or it is due, whichever is first. */
export type Claim = Pick<StoredValue, 'owner'> & (Expiry | { readonly due?: undefined })

/**
 * A value with the claim that holds it now. When that ends, one of the `standby` claims takes over. Most entries lack the
 * optional fields, which then cost no memory.
 */
export type Entry = StoredValue & Claim & { readonly standby?: readonly Claim[] }

/** Lists the fields instead of spreading them, because V8 then allocates exactly the memory that they need. */
export function createEntry(stored: StoredValue, expiry: Expiry | undefined): Entry {
  if (expiry === undefined) return stored
  const { value, version, ordinal, owner } = stored
  return { value, version, ordinal, owner, due: expiry.due, sequence: expiry.sequence }
}

/** The same value with other claims, of which the first one holds it. */
export function withClaims({ value, version, ordinal }: StoredValue, [first, ...standby]: readonly Claim[]): Entry {
  const entry = createEntry({ value, version, ordinal, owner: first!.owner }, first!.due === undefined ? undefined : first)
  return standby.length === 0 ? entry : { ...entry, standby }
}

export function claimsOf(entry: Entry): Claim[] {
  const { owner } = entry
  const first = entry.due === undefined ? { owner } : { owner, due: entry.due, sequence: entry.sequence }
  return [first, ...(entry.standby ?? [])]
}

/** Standby claims come first, after a 0, which is no version. */
export const encodeEntry: (entry: Entry) => Uint8Array = /* @__PURE__ */ createEncode((out: BufferOutput, entry: Entry) => {
  if (entry.standby !== undefined) {
    out.writeVarint(0).writeVarint(entry.standby.length)
    for (const claim of entry.standby) writeClaim(out, claim)
  }

  out.writeVarint(entry.version).writeVarint(entry.ordinal)
  writeClaim(out, entry)
  out.writeLatin1(entry.value)
})

/** A sequence of 0 stands for no time to live, and is not followed by a due time. */
function writeClaim(out: BufferOutput, claim: Claim): void {
  out.writeVarint(claim.owner)
  if (claim.due === undefined) out.writeVarint(0)
  else out.writeVarint(claim.sequence).writeVarint(claim.due)
}

export function decodeEntry(bytes: Uint8Array): Entry {
  const input = new OpaqueReader(bytes, 0, bytes.length)
  const first = input.varint()
  const standby = first === 0 ? readClaims(input) : undefined

  const version = standby === undefined ? first : input.varint()
  const ordinal = input.varint()
  const claim = readClaim(input)
  const entry = createEntry(
    { value: input.rest(), version, ordinal, owner: claim.owner },
    claim.due === undefined ? undefined : claim,
  )
  return standby === undefined ? entry : { ...entry, standby }
}

function readClaims(input: OpaqueReader): Claim[] {
  const claims: Claim[] = []
  for (let left = input.varint(); left > 0; left--) claims.push(readClaim(input))
  return claims
}

function readClaim(input: OpaqueReader): Claim {
  const owner = input.varint()
  const sequence = input.varint()
  return sequence === 0 ? { owner } : { owner, sequence, due: input.varint() }
}

/** The version identifies the command that wrote the value, so hashing a few of its characters is enough. */
export function hashEntry(entry: Entry): number {
  const { value, version, ordinal, owner, standby } = entry
  let hash = mixHash(mixHash(hashNumber(version), hashNumber(ordinal)), mixHash(hashNumber(owner), hashText(value, 8)))
  if (entry.due !== undefined) hash = mixHash(hash, mixHash(hashNumber(entry.due), hashNumber(entry.sequence)))
  if (standby === undefined) return hash

  for (const claim of standby) hash = mixHash(hash, mixHash(hashNumber(claim.owner), hashNumber(claim.due ?? 0)))
  return hash
}

const emptyEntryBytes = /* @__PURE__ */ memoryOf({ value: '', version: 0, ordinal: 0, owner: 0 } satisfies Entry)

/** Each write asks twice, so the usual entry is spared the walk over its fields. */
export function memoryOfEntry(entry: Entry): number {
  return entry.due === undefined && entry.standby === undefined ? emptyEntryBytes + entry.value.length : memoryOf(entry)
}
