import { latin1FromBytes } from '@copycat/buffer/internal'
import type { EncodedResult } from '@copycat/protocol'
import { CaptureError, timerAdvice } from './state/capture-error.ts'
import type { SessionId } from '@copycat/utils'
import type { MachineParts } from './machine-parts.ts'
import type { MachineSnapshots } from './machine-snapshots.ts'
import { StateField } from './state/state-field.ts'

/** A check stops for good once it meets a larger state, because it would block the event loop. */
const maxBytes = 256 * 1024

/** The plain data is checked after every command up to this size, and proportionally less often beyond it. */
const bytesPerCommand = 1_024

/** The first commands all run on a copy too. After them, one in `copyInterval` does, a prime so that no pattern hides. */
const firstCopies = 8
const copyInterval = 53

/** What a command did, apart from changing the state. Undefined if it threw, because errors may be worded differently. */
export type Effects =
  | { readonly result: EncodedResult; readonly events: readonly { readonly session: SessionId; readonly event: Uint8Array }[] }
  | undefined

/** What a command did on a copy, and the hash of the copy's state afterwards. */
interface CopyOutcome {
  readonly effects: Effects
  readonly hash: number
}

/** How a command fared on a copy of the state machine, before it runs on the real one. */
type Trial =
  | { readonly kind: 'skipped' }
  | { readonly kind: 'unrestorable'; readonly error: unknown }
  | { readonly kind: 'ran'; readonly effects: string | undefined; readonly hash: number }

/**
 * Runs the command on a new state machine that starts from these chunks.
 * @returns undefined if there can be no copy.
 */
export type RunOnCopy = (chunks: readonly Uint8Array[]) => CopyOutcome | undefined

/**
 * The checks of `checkDeterminism` that find what a snapshot would lose. They only observe, so that servers with and without them
 * reach the same state.
 */
export class SnapshotChecks {
  private readonly parts: MachineParts
  private readonly snapshots: MachineSnapshots
  private commandCount = 0
  /** The numbers of the commands at which each check is next due. */
  private nextCopy = 0
  private nextValueCheck = 0
  /** The last report about an unstorable value. Later commands are not to blame for it. */
  private lastValueProblem: string | undefined

  constructor(parts: MachineParts, snapshots: MachineSnapshots) {
    this.parts = parts
    this.snapshots = snapshots
  }

  /** Call it before a command, and call the result afterwards. That reports a problem if there is one. */
  watch(description: string, runOnCopy: RunOnCopy | undefined): (effects: Effects) => void {
    const { state, scope } = this.parts
    this.commandCount += 1
    const trial = this.runTrial(runOnCopy)
    const findChangedField = state.otherFields?.watch(description)

    return (effects) => {
      const problem = findChangedField?.() ?? this.checkValues() ?? this.compareWithTrial(description, trial, effects)
      if (problem === undefined) return

      scope.host.warn?.(problem)
      scope.host.checkFailed?.(new TypeError(problem))
    }
  }

  /** Like {@link watch}, but the result throws if the query has changed the state, which would then differ from the others'. */
  watchQuery(description: string): (() => void) | undefined {
    const { machine, state } = this.parts
    if (!(state instanceof StateField)) return undefined

    const before = this.snapshots.stateHash()
    return () => {
      this.snapshots.invalidate()
      if (this.snapshots.stateHash() !== before)
        throw new TypeError(
          `${description} changed the state of ${machine.constructor.name}, but queries must not change anything`,
        )
    }
  }

  /** Encodes the plain data if that is due, and describes a value that cannot be stored, unless it is already known. */
  private checkValues(): string | undefined {
    const { machine, state } = this.parts
    if (!(state instanceof StateField) || machine.compaction === 'entries') return undefined
    if (this.commandCount < this.nextValueCheck) return undefined

    let problem: string | undefined
    try {
      const { length } = state.encodePlainData()
      this.nextValueCheck = length > maxBytes ? Infinity : this.commandCount + length / bytesPerCommand
    } catch (error) {
      problem = error instanceof CaptureError ? error.message : `the state cannot be written to a snapshot: ${String(error)}`
    }

    const isNew = problem !== this.lastValueProblem
    this.lastValueProblem = problem
    return isNew ? problem : undefined
  }

  /** Runs the command on a copy that was restored from a snapshot, if that is due. */
  private runTrial(runOnCopy: RunOnCopy | undefined): Trial {
    if (runOnCopy === undefined || this.commandCount < this.nextCopy) return { kind: 'skipped' }
    this.nextCopy = this.commandCount + (this.commandCount < firstCopies ? 1 : copyInterval)

    const chunks = attempt(() => this.takeSmallSnapshot())
    if (chunks === 'too large') this.nextCopy = Infinity
    if (chunks === 'too large' || chunks === undefined) return { kind: 'skipped' }

    try {
      const copy = runOnCopy(chunks)
      if (copy === undefined) return { kind: 'skipped' }
      return { kind: 'ran', effects: textOf(copy.effects), hash: copy.hash }
    } catch (error) {
      return { kind: 'unrestorable', error }
    }
  }

  /** Describes how the real command differs from its trial, if it does. */
  private compareWithTrial(description: string, trial: Trial, effects: Effects): string | undefined {
    const { name } = this.parts.machine.constructor
    if (trial.kind === 'skipped') return undefined
    if (trial.kind === 'unrestorable') return `${name} cannot be restored from its own snapshot: ${String(trial.error)}`

    const isSameState = attempt(() => this.snapshots.stateHash()) === trial.hash
    if (isSameState && textOf(effects) === trial.effects) return undefined

    return (
      `${description} produced a different ${isSameState ? 'result or event' : 'state'} on a copy of ${name} that was restored `
      + 'from a snapshot, so a restarted member would disagree with the others. Keep everything that handlers depend on in '
      + `the snapshot, and compare stored objects by their ids instead of with ===. ${timerAdvice}`
    )
  }

  private takeSmallSnapshot(): Uint8Array[] | 'too large' {
    const chunks: Uint8Array[] = []
    let bytes = 0

    for (const chunk of this.snapshots.take()) {
      bytes += chunk.length
      if (bytes > maxBytes) return 'too large'
      chunks.push(chunk)
    }

    return chunks
  }
}

/** @returns undefined if `action` throws. */
export function attempt<T>(action: () => T): T | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}

function textOf(effects: Effects): string | undefined {
  if (effects === undefined) return undefined
  const { result, events } = effects
  const published = events.map(({ session, event }) => [session, latin1FromBytes(event)])
  return JSON.stringify([typeof result === 'object' ? latin1FromBytes(result) : result, published])
}
