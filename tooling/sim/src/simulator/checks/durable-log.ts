import type { LogIndex, Term } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { ByIndex, type IndexOrigin } from './by-index.ts'

const blockMagic = 0x4b4c4243
const blockHeaderBytes = 64
const segmentHeaderBytes = 512
const markKind = 5

interface Write {
  readonly path: string
  /** Byte offset in the file at which the entry's block starts. */
  readonly position: number
  readonly ticket: number
  readonly term: Term
}

/** The log position that a durable snapshot covers: it replaces the committed entries up to its index. */
export interface SnapshotCover {
  readonly index: () => LogIndex
  readonly term: (index: LogIndex) => Term | undefined
}

/**
 * Knows which entries of a server would survive a power cut now, in its log or in a snapshot. The source is what the disk was
 * told to write and to sync, not what the server believes.
 */
export class DurableLog {
  /** For each log index, the last disk write that contained that entry. */
  private readonly written: ByIndex<Write>
  /** For each log index, the term of the entry that is durable there. */
  private readonly durable: ByIndex<Term>
  private readonly syncedTickets = new Map<string, number>()
  private readonly failed: { path: string; after: number; through: number }[] = []
  private readonly isNameDurable: (path: string) => boolean
  private readonly termInLog: (index: LogIndex) => Term | undefined
  /**
   * Entries that the server has truncated. If the process dies before the truncation reaches the disk, it finds them after a
   * restart.
   */
  private readonly removed: ByIndex<Write>
  private readonly origin: IndexOrigin
  private last = 0
  /** The log starts after this entry. Earlier entries that are still in the files are ignored. */
  private start = 0
  private readonly snapshot: SnapshotCover

  /**
   * @param isNameDurable whether a file of this name would exist after a power cut.
   * @param termInLog the term of an entry in the server's current log. A write that was queued before a truncation may reach the
   * disk after it; such an entry must not count.
   * @param snapshot returns the log position that the server's newest durable snapshot covers.
   */
  constructor(
    isNameDurable: (path: string) => boolean,
    termInLog: (index: LogIndex) => Term | undefined,
    snapshot: SnapshotCover,
    origin: IndexOrigin,
  ) {
    this.origin = origin
    this.written = new ByIndex(origin)
    this.durable = new ByIndex(origin)
    this.removed = new ByIndex(origin)
    this.isNameDurable = isNameDurable
    this.termInLog = termInLog
    this.snapshot = snapshot
  }

  /**
   * Highest index up to which every entry is durable. A log that ends before the newest snapshot, or contradicts it, counts for
   * nothing: the server would drop it.
   */
  get index(): LogIndex {
    const { snapshot, last } = this
    const index = snapshot.index()
    return index > last || (index > this.start && this.durable.get(index) !== snapshot.term(index)) ? index : last
  }

  term(index: LogIndex): Term | undefined {
    if (index === 0) return 0
    return index <= this.snapshot.index() ? this.snapshot.term(index) : this.durable.get(index)
  }

  /** Whether an entry of this term is durable at `index`, in the log or in a snapshot. */
  holds(index: LogIndex, term: Term | undefined): boolean {
    if (index === 0 || (index <= this.last && this.durable.get(index) === term)) return true
    return index <= this.snapshot.index() && this.snapshot.term(index) === term
  }

  /** Called for each write of the server to its disk. Records the log blocks in it, and ignores other files. */
  onWritten(path: string, position: number, bytes: Uint8Array, ticket: number): void {
    if (!path.includes('/log/') || position < segmentHeaderBytes) return

    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    if (bytes.length < 4 || view.getUint32(0, true) !== blockMagic) this.erase(path, position, position + bytes.length)

    for (let at = 0; at + blockHeaderBytes <= bytes.length && view.getUint32(at, true) === blockMagic;) {
      const bodyBytes = view.getUint32(at + 48, true)
      if (at + blockHeaderBytes + bodyBytes > bytes.length) return

      if (view.getUint8(at + 4) !== markKind) {
        const first = safeInteger(view, at + 8)
        const term = safeInteger(view, at + 24)
        const write: Write = { path, position: position + at, ticket, term }
        for (let index = first; index < first + safeInteger(view, at + 16); index++) this.write(index, write)
      }

      at += blockHeaderBytes + bodyBytes
    }
  }

  onDurable(path: string, ticket: number): void {
    if (!path.includes('/log/')) return
    this.syncedTickets.set(path, Math.max(ticket, this.syncedTickets.get(path) ?? 0))
    this.advance()
  }

  /**
   * Moves {@link index} forward. Called when file names or written bytes became durable, or when the server has recovered more
   * entries.
   */
  advance(): void {
    for (let index = this.last + 1; ; index++) {
      const write = this.written.get(index)
      if (write === undefined || write.term !== this.termInLog(index) || !this.isDurable(write)) break

      this.durable.set(index, write.term)
      this.last = index
    }
  }

  onRenamed(from: string, to: string): void {
    for (let index = this.origin.first; index < this.written.end; index++) {
      const write = this.written.get(index)
      if (write?.path === from) this.written.set(index, { ...write, path: to })
    }

    const synced = this.syncedTickets.get(from)
    if (synced === undefined) return

    this.syncedTickets.delete(from)
    this.syncedTickets.set(to, synced)
    this.advance()
  }

  onSyncFailed(path: string, after: number, through: number): void {
    this.failed.push({ path, after, through })
  }

  /** Called when the server truncates its log from `fromIndex` on. */
  truncate(fromIndex: LogIndex): void {
    for (let index = Math.max(fromIndex, this.origin.first); index < this.written.end; index++)
      this.removed.set(index, this.written.get(index))
    this.written.truncate(fromIndex)
    this.durable.truncate(fromIndex)
    this.last = Math.min(this.last, fromIndex - 1)
  }

  /** Called when the log starts after this entry from now on, because a snapshot covers the earlier entries. */
  startAfter({ index, term }: LogPosition): void {
    this.start = index
    this.durable.set(index, term)
    if (this.last >= index) return

    this.last = index
    this.advance()
  }

  /** The disk was replaced by an empty one. */
  wiped(): void {
    for (const each of [this.written, this.durable, this.removed]) each.truncate(0)
    this.failed.length = 0
    this.syncedTickets.clear()
    this.last = this.start = 0
  }

  /** The server has started again without a power cut in between: it finds everything that was written. */
  restarted(): void {
    for (let index = this.origin.first; index < this.removed.end; index++) {
      const write = this.removed.get(index)
      if (write !== undefined && this.written.get(index) === undefined && write.term === this.termInLog(index))
        this.written.set(index, write)
    }

    this.removed.truncate(0)
    this.advance()
  }

  /** The power was cut. Unsynced writes may or may not have survived: {@link recovered} settles that. */
  powerLost(): void {
    this.written.truncate(this.last + 1)
  }

  /** Called when the server has recovered its log after a power cut. The recovered entries are taken as the ones on the disk. */
  recovered(lastIndex: LogIndex, term: (index: LogIndex) => Term): void {
    this.truncate(lastIndex + 1)
    for (let index = this.origin.first; index <= lastIndex; index++) this.durable.set(index, term(index))
    this.last = lastIndex
  }

  /**
   * Forgets the unsynced entries in a byte range that the server has zeroed to remove a torn write. Durable entries are kept, so
   * that the checks notice if the server has erased one.
   */
  private erase(path: string, start: number, end: number): void {
    for (let index = Math.max(this.last + 1, this.origin.first); index < this.written.end; index++) {
      const write = this.written.get(index)
      if (write !== undefined && write.path === path && write.position >= start && write.position < end)
        this.written.set(index, undefined)
    }
  }

  private write(index: LogIndex, write: Write): void {
    if (index <= this.start) return
    this.written.set(index, write)

    // If the write replaces a durable entry of another term, the durable prefix of the log now ends before it.
    if (index <= this.last && this.durable.get(index) !== write.term) this.last = index - 1
  }

  private isDurable(write: Write): boolean {
    if (!this.isNameDurable(write.path)) return false
    if ((this.syncedTickets.get(write.path) ?? 0) < write.ticket) return false
    return !this.failed.some(({ path, after, through }) => path === write.path && write.ticket > after && write.ticket <= through)
  }
}

function safeInteger(view: DataView, at: number): number {
  return view.getUint32(at, true) + view.getUint32(at + 4, true) * 0x1_0000_0000
}
