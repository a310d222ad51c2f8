/**
 * Events of a disk, for checks that follow what is durable without reading files again. Hooks are called immediately and in
 * order. They must not call the disk's file systems. Paths are those that processes see at that moment.
 */
export interface DiskHooks {
  /**
   * Called when a process has written to a file. `bytes` is a view that is valid during the call only. After a partial write it
   * has only the written bytes. Zeros from `allocate` are not reported. `ticket` is the write's sequence number among all writes
   * of the disk.
   */
  onWritten?: (path: string, position: number, bytes: Uint8Array, ticket: number) => void
  /**
   * All writes of this file up to the sequence number `ticket` are durable, except those that {@link onSyncFailed} has reported.
   */
  onDurable?: (path: string, ticket: number) => void
  /**
   * A sync failed: this file's writes with sequence numbers in `after < ticket <= through` may or may not be durable, and no
   * later sync covers them.
   */
  onSyncFailed?: (path: string, after: number, through: number) => void
  /** The name of a new file became durable. */
  onCreated?: (path: string) => void
  /** A rename became durable. A file that was at `to` before is gone. */
  onRenamed?: (from: string, to: string) => void
  /** A removal became durable. */
  onRemoved?: (path: string) => void
  /** Durable bytes were corrupted. */
  onCorrupted?: (path: string, offset: number, length: number) => void
  /** All corruption was repaired. */
  onRepaired?: () => void
  /** The power was lost, or the disk was replaced: everything must be read again. */
  onReset?: () => void
  /** The disk was replaced by an empty one. */
  onWiped?: () => void
}
