import type { SnapshotInstallation } from '@copycat/state-machine'
import type { Context } from '@copycat/utils'
import { TimeSlice } from '@copycat/utils/flow'

/** The most milliseconds per event loop turn that are spent on installing a snapshot. */
const maxSliceMillis = 8

/**
 * For simulations (`isSlow`): the longest first pause between two slices of a snapshot installation, in milliseconds. Each
 * further pause is half as long, so the installation takes at most a few seconds whatever its size.
 */
const maxSimulatedPauseMillis = 1_500

/** Calls `onProgress` after each step of the installation. */
export function* withProgress(installation: SnapshotInstallation, onProgress: () => void): SnapshotInstallation {
  while (installation.next().done !== true) {
    onProgress()
    yield
  }
  onProgress()
}

/**
 * Installs a snapshot in short time slices, and yields to the event loop between them.
 * @param isStopped checked after each pause. If it returns true, the installation is abandoned and the state stays incomplete.
 * @param isSlow for simulations: it pauses at each `yield`, and for long enough that crashes and elections happen meanwhile.
 * @throws (rejects) what the installation throws.
 */
export async function installInSlices(
  installation: SnapshotInstallation,
  context: Context,
  isStopped: () => boolean,
  isSlow: boolean = false,
): Promise<void> {
  const slice = new TimeSlice(context, isSlow ? 0 : maxSliceMillis)
  let pause = isSlow ? maxSimulatedPauseMillis * context.random('slow-install').float() : 0

  slice.begin()
  while (installation.next().done !== true) {
    slice.measure()
    if (!slice.isOver) continue

    await new Promise<void>((resolve) => {
      if (pause < 1) context.nextTurn(resolve)
      else context.timer(context.monotonic() + pause, resolve)
    })
    if (isStopped()) return

    pause /= 2
    slice.begin()
  }
}
