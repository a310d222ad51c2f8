/**
 * Decides which permanent corruption one disk may suffer. The disk asks before it corrupts anything, and reports it afterwards.
 */
export interface CorruptionGuard {
  /** Whether this disk may suffer permanent corruption at all. */
  allowsCorruption(): boolean
  /** Whether durable bytes of a file may change. */
  mayCorrupt(path: string, offset: number, length: number): boolean
  /** Whether a durable file may disappear. */
  mayLose(path: string): boolean
  /** Called after the disk was permanently corrupted. */
  corrupt(): void
  /** Called after all corruption was repaired. */
  repaired(): void
}
