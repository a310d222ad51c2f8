import { recordEnd } from '@copycat/protocol/wire'
import type { Block } from '@copycat/raft-types'
import type { LogIndex, Term } from '@copycat/utils'
import { ByIndex, type IndexOrigin } from './by-index.ts'

/**
 * A hash of each entry of a block, in order, over its kind and bytes. Servers may cut the log into different blocks, so only
 * entries can be compared.
 */
export function entryHashes({ body, count, kind }: Block): readonly number[] {
  const hashes: number[] = []
  if (kind !== 'commands' && kind !== 'session') {
    const hash = hashOfKind(kind)
    for (let entry = 0; entry < count; entry++) hashes.push(hash)
    return hashes
  }

  const view = new DataView(body.buffer, body.byteOffset, body.length)
  let at = 0
  for (let entry = 0; entry < count; entry++) {
    const end = recordEnd(view, at)
    hashes.push(hashOf(body, at, end))
    at = end
  }

  return hashes
}

function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0x811c9dc5
  for (let at = start; at < end; at++) hash = mixed(hash, bytes[at]!)
  return hash
}

function hashOfKind(kind: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < kind.length; at++) hash = mixed(hash, kind.charCodeAt(at))
  return hash
}

/** Entries are short: hashing them here is faster than calling a library. */
function mixed(hash: number, byte: number): number {
  const product = Math.imul(hash ^ byte, 0x85ebca6b)
  return product ^ (product >>> 15)
}

/** Extends the hash chain over the log by one entry. Equal results at an index mean that two logs are equal up to there. */
export function linkOf(previous: number, term: Term, hash: number): number {
  let link = Math.imul(previous ^ hash, 0x85ebca6b)
  link = Math.imul(link ^ (link >>> 13) ^ term, 0xc2b2ae35)
  return (link ^ (link >>> 16)) | 0
}

/** A log entry's term and hash, with the chained hash (`link`) of the log up to and including it. */
export interface ChainedEntry {
  readonly term: Term
  readonly hash: number
  readonly link: number
}

/**
 * A copy of a server's log for the checks: each entry's term, hash and chained hash. Index 0 is the position before the first
 * entry.
 */
export class MirrorLog {
  private readonly origin: IndexOrigin
  private readonly entries: ByIndex<ChainedEntry>

  constructor(origin: IndexOrigin) {
    this.origin = origin
    this.entries = new ByIndex(origin)
  }

  get lastIndex(): LogIndex {
    const { end } = this.entries
    return end === this.origin.first ? 0 : end - 1
  }

  term(index: LogIndex): Term | undefined {
    return index === 0 ? 0 : this.entries.get(index)?.term
  }

  hash(index: LogIndex): number | undefined {
    return index === 0 ? 0 : this.entries.get(index)?.hash
  }

  link(index: LogIndex): number | undefined {
    return index === 0 ? 0 : this.entries.get(index)?.link
  }

  append(term: Term, hash: number): number {
    const link = linkOf(this.link(this.lastIndex)!, term, hash)
    this.entries.set(this.entries.end, { term, hash, link })
    return link
  }

  truncate(fromIndex: LogIndex): void {
    this.entries.truncate(fromIndex)
  }
}
