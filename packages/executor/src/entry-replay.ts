import type { Position } from '@copycat/state-machine'
import type { ReplicatedRuntime } from '@copycat/state-machine/runtime'
import type { SessionTable } from './session-table.ts'
import type { LogIndex } from '@copycat/utils'
import type { CapturedEntries, LiveEntries } from './live-entries.ts'
import type { MachineTimers } from './timers/machine-timers.ts'

/**
 * Applies the live entries of a snapshot again, in order. Timers fire between them as they did then.
 * @param target the state machine in its initial state.
 * @param onError called with each error of a handler. It rethrows errors that must stop the server.
 */
export function replayEntries(
  { entries, firedThrough }: CapturedEntries,
  target: Pick<ReplicatedRuntime, 'command' | 'sessionRegistered' | 'sessionEnded'> & { upgrade(position: Position): void },
  { sessions, timers, live }: { readonly sessions: SessionTable; readonly timers: MachineTimers; readonly live: LiveEntries },
  onError: (error: unknown) => void,
): void {
  const fire = (time: number, index: LogIndex): void => timers.fireDue(time, index, onError)

  for (const entry of entries) {
    const { kind, session, bytes } = entry
    fire(entry.firedThrough ?? entry.time, entry.index)

    if (kind === 'clock') live.replayOffset(entry)
    else if (kind === 'upgrade') target.upgrade(entry)
    else if (kind === 'registration') target.sessionRegistered(session, entry)
    else if (kind !== 'command') {
      sessions.end(session)
      target.sessionEnded(session, kind, entry)
    } else {
      try {
        target.command(bytes, 0, bytes.length, entry, session)
      } catch (error) {
        onError(error)
      }
    }
  }

  fire(firedThrough, (entries.at(-1)?.index ?? 0) + 1)
}
