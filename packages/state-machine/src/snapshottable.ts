/**
 * State that can be written to a snapshot and read back. When a snapshot covers the state, the log does not need the entries that
 * led to it.
 */
export interface Snapshottable {
  /**
   * Captures the state as it is now. The server copies all chunks at once, which blocks the event loop, unless they are
   * `HashedChunks`, such as those of a `VersionedMap`. It takes these one by one while commands continue, so later changes must
   * not show in them. It takes all chunks, or ends the iteration by `return()`.
   *
   * Equal states give equal chunks, regardless of the order of the commands was.
   * @returns chunks of at most `maxSnapshotChunkBytes` bytes each. The caller may keep them.
   */
  snapshot(): Iterable<Uint8Array>
  /**
   * Replaces the state by that of a snapshot. It gets the same chunks in the same order. Timers and sessions are restored before
   * this call; `executor.scheduled()` lists the timers that the state refers to.
   * @throws anything when the chunks are not a valid snapshot. The server then stops.
   */
  install(chunks: Iterable<Uint8Array>): void
  /**
   * Same as {@link install}, as a generator that yields after at most a few milliseconds of work. A member then installs
   * a large state without blocking its event loop. It calls no handler and no hook until the generator has ended. If the member
   * stops, it drops the generator, and may install another snapshot over the incomplete state.
   *
   * Drop the old state before you build the new one, so that both are never in memory together.
   * @default the state is installed in one step
   */
  installInSlices?(chunks: Iterable<Uint8Array>): SnapshotInstallation
}

/** The work of installing a snapshot. Each `yield` lets the member pause it, and run its event loop. */
export type SnapshotInstallation<Result = void> = Generator<void, Result, undefined>

/** Longest chunk of a snapshot, in bytes. One frame carries it, and one turn of the event loop handles it. */
export const maxSnapshotChunkBytes: number = 1 << 20

/** Whether a state machine writes and installs its own snapshots. */
export function isSnapshottable(machine: object): machine is Snapshottable {
  const { snapshot, install } = machine as Partial<Snapshottable>
  return typeof snapshot === 'function' && typeof install === 'function'
}
