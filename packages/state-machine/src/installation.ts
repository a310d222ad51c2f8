import type { SnapshotInstallation, Snapshottable } from './snapshottable.ts'

/** Items that {@link forEachInSlices} visits between two pauses. */
export const itemsPerSlice = 256

/** Runs a snapshot installation to completion, without pauses. Use it to implement `install` on top of `installInSlices`. */
export function runToEnd<Result>(installation: SnapshotInstallation<Result>): Result {
  for (;;) {
    const step = installation.next()
    if (step.done === true) return step.value
  }
}

/** Visits all items, and yields after each 256 of them. Use it to rebuild an index in `installInSlices`. */
export function* forEachInSlices<T>(items: Iterable<T>, visit: (item: T) => void): SnapshotInstallation {
  let count = 0
  for (const item of items) {
    visit(item)
    count += 1
    if (count % itemsPerSlice === 0) yield
  }
}

/** The half of {@link Snapshottable} that reads a snapshot. */
export type Installable = Pick<Snapshottable, 'install' | 'installInSlices'>

/** Installs a snapshot in slices if the target can do that, and otherwise in one step. */
export function* installationOf(target: Installable, chunks: Iterable<Uint8Array>): SnapshotInstallation {
  if (installsInSlices(target)) yield* target.installInSlices!(chunks)
  else target.install(chunks)
}

/** Whether to use `installInSlices`. Not if a subclass overrides only `install`: the inherited generator would skip its code. */
function installsInSlices(target: Installable): boolean {
  if (typeof target.installInSlices !== 'function') return false

  for (let owner: object | null = target; owner !== null; owner = Object.getPrototypeOf(owner) as object | null) {
    if (Object.hasOwn(owner, 'installInSlices')) return true
    if (Object.hasOwn(owner, 'install')) return false
  }
  return true
}
