import type { LogIndex, Term } from '@copycat/utils'
import type { Incarnation } from './incarnation.ts'

/**
 * What the entries of a block are.
 * - `commands`, `session`: each entry is a record of a client, or of a session;
 * - `noop`, `configuration`, `tick`, `control`: one entry that stands alone in its block.
 */
export type BlockKind = 'commands' | 'noop' | 'configuration' | 'session' | 'tick' | 'control'

/**
 * Consecutive entries of one kind, term and time. The leader makes a block from the entries of one turn of the event loop. Blocks
 * are sent, written, acknowledged and applied as a whole. But their boundaries do not identify entries: a block may be cut
 * anywhere between two entries.
 *
 * The body of a `commands` or `session` block is `count` records. Each starts with its length, a 32-bit little-endian number. The
 * storage reads nothing else of a record.
 */
export interface Block {
  readonly kind: BlockKind
  readonly firstIndex: LogIndex
  /** Number of entries, at least 1. */
  readonly count: number
  readonly term: Term
  /** Logged time of the entries, in integer milliseconds since 1970. Never less than that of an earlier block. */
  readonly time: number
  /** The encoded entries. These bytes must not be modified once the block exists. */
  readonly body: Uint8Array
  /** CRC-32 of `body`. The leader computes it once. It stays the same on the wire and on disk until the block is cut. */
  readonly bodyCrc: number
}

/** An entry with its term. Index 0 of term 0 stands before the first entry. */
export interface LogPosition {
  readonly index: LogIndex
  readonly term: Term
}

/**
 * The last entry that a server is known to have acknowledged to the leader of the entry's own term. A leader acknowledges its own
 * entries when its disk has them.
 */
export interface AcknowledgedEntry extends LogPosition {
  readonly server: Incarnation
}

/** A range of consecutive log entries with the same term, given by its first index. It ends where the next run starts. */
export interface TermRun {
  readonly firstIndex: LogIndex
  readonly term: Term
}
