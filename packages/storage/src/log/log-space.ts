/** The interface through which the log requests disk space, which it shares with the snapshots. */
export interface LogSpace {
  /**
   * The size that a new segment should have now, in bytes, unless a single block needs more. It grows with the replicated state.
   */
  readonly segmentSize: number
  /** Whether the disk has enough space to prepare a segment before it is needed. */
  readonly isAmple: boolean
  /**
   * How large the file of a new segment may be, in bytes: `wanted`, or less when the disk is short of space.
   * @returns undefined when the disk has no space for `least`, the bytes that the file must have.
   */
  segmentBytes(least: number, wanted: number): Promise<number | undefined>
  /**
   * Frees the disk reserve (ballast files) for a segment that replaces another. Removing the old segment frees the space again.
   */
  lendReserve(): Promise<void>
  /** Call this with the size of a segment that is full, before the next one is made. */
  handleFullSegment?(bytes: number): void
  /** Call this after the log has allocated or deleted a file, so that the free space is measured again. */
  handleChange(): void
  /**
   * Resolves when the disk may have space again.
   * @throws (rejects) with `ENOSPC` when the log must not wait, because it is being opened or closed.
   */
  retry(): Promise<void>
}
