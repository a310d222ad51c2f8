import type { Block, LogPosition } from '@copycat/raft-types'
import type { LogIndex, Term } from '@copycat/utils'
import { cutBlock } from '@copycat/storage'
import { crc32 } from 'node:zlib'
import { ByIndex, type IndexOrigin } from './by-index.ts'
import { type ChainedEntry, MirrorLog } from './entry-chain.ts'

/** The history that the cluster has agreed on, and every entry that was ever handed to a disk. */
export class CommittedHistory {
  readonly origin: IndexOrigin = { first: 1 }
  /** The chunks of the backup from which the cluster was restored; empty if it was not restored. */
  initialState: readonly Uint8Array[] = []
  /** The committed log: each entry as it was when a server first reported it as committed. */
  readonly log: MirrorLog = new MirrorLog(this.origin)
  /** The committed blocks in order, as the first server that applied them had them. */
  readonly blocks: Block[] = []
  private readonly known = new ByIndex<ChainedEntry[]>(this.origin)
  /** For each term that had a leader, the highest index first reported as committed in that term. Terms and indexes ascend. */
  private readonly leaderTerms: { readonly term: Term; through: LogIndex }[] = []
  private appliedThrough: LogIndex = 0

  /**
   * Starts the history of a cluster that was restored from a backup. The backup's last entry counts as the first committed entry.
   */
  beginWith({ index, term }: LogPosition, state: readonly Uint8Array[]): void {
    this.origin.first = this.appliedThrough = index
    this.initialState = state
    this.append(term, 0, term)
    this.meet(index, term, 0, this.log.link(index)!)
  }

  /** The entry with this index and term, if any server ever wrote one. */
  entry(index: LogIndex, term: Term): ChainedEntry | undefined {
    return knownOf(this.known.get(index), term)
  }

  /** Adds the next committed entry. `leaderTerm` is the term of the server that first reported it as committed. */
  append(term: Term, hash: number, leaderTerm: Term): void {
    this.log.append(term, hash)
    const last = this.leaderTerms.at(-1)
    if (last === undefined || last.term < leaderTerm) this.leaderTerms.push({ term: leaderTerm, through: this.log.lastIndex })
    else last.through = this.log.lastIndex
  }

  /** The index of the last entry that was committed before `leaderTerm`. */
  committedBefore(leaderTerm: Term): LogIndex {
    return this.leaderTerms.findLast(({ term }) => term < leaderTerm)?.through ?? 0
  }

  /**
   * Records an entry that a server wrote.
   * @returns the known entry with this index and term if its chained hash (`link`) differs, which means that the two logs differ
   * at or before it.
   */
  meet(index: LogIndex, term: Term, hash: number, link: number): ChainedEntry | undefined {
    const others = this.known.get(index) ?? []
    this.known.set(index, others)
    const same = knownOf(others, term)
    if (same === undefined) others.push({ term, hash, link })
    return same !== undefined && same.link !== link ? same : undefined
  }

  /** Appends to {@link blocks} those entries of `block`, up to `through`, that no server had applied before. */
  applied(block: Block, through: LogIndex): void {
    if (through <= this.appliedThrough) return
    this.blocks.push(cutBlock(block, this.appliedThrough + 1, through, (bytes) => crc32(bytes)))
    this.appliedThrough = through
  }
}

function knownOf(entries: readonly ChainedEntry[] | undefined, term: Term): ChainedEntry | undefined {
  if (entries === undefined) return undefined
  for (const entry of entries) if (entry.term === term) return entry
  return undefined
}
