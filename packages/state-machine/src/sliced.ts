import { runToEnd } from './installation.ts'
import type { SnapshotInstallation, Snapshottable } from './snapshottable.ts'
import { StateMachine } from './state-machine.ts'

/**
 * The base of a part of a state that installs its snapshots in slices. It derives `install` from `installInSlices`.
 * @experimental
 */
export abstract class SlicedState implements Snapshottable {
  abstract snapshot(): Iterable<Uint8Array>
  abstract installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation

  /** Replaces the state by that of a snapshot, without pauses. */
  install(chunks: Iterable<Uint8Array>): void {
    runToEnd(this.installInSlices(chunks))
  }
}

/**
 * Like {@link SlicedState}, for a whole state machine.
 * @experimental
 */
export abstract class SlicedStateMachine extends StateMachine implements Snapshottable {
  abstract snapshot(): Iterable<Uint8Array>
  abstract installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation

  /** Replaces the state by that of a snapshot, without pauses. */
  install(chunks: Iterable<Uint8Array>): void {
    runToEnd(this.installInSlices(chunks))
  }
}
