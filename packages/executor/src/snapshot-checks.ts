import { latin1FromBytes } from '@copycat/buffer/internal'
import type { EncodedResult } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import { CaptureError } from './state/capture-error.ts'
import type { SessionId } from '@copycat/utils'
import type { MachineState } from './state/machine-state.ts'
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

/** What {@link SnapshotChecks} needs of its executor. */
interface Checked {
  readonly machine: StateMachine
  snapshot(): Iterable<Uint8Array>
  stateHash(): number
}

/** Runs the command on a new state machine that starts from these chunks. @returns undefined if there can be no copy. */
type RunOnCopy = (chunks: readonly Uint8Array[]) => { readonly effects: Effects; readonly hash: number } | undefined

/**
 * The checks of `checkDeterminism` that find what a snapshot would lose. They only observe, so that servers with and without them
 * reach the same state.
 */
export class SnapshotChecks {
  private readonly executor: Checked
  private readonly state: MachineState
  private commands = 0
  /** The numbers of the commands at which each check is next due. */
  private nextCopy = 0
  private nextValues = 0
  /** The last report about an unstorable value. Later commands are not to blame for it. */
  private reported: string | undefined

  constructor(executor: Checked, state: MachineState) {
    this.executor = executor
    this.state = state
  }

  /** Call it before a command. @returns a function to call afterwards, which describes a problem if there is one. */
  watch(description: string, runOnCopy: RunOnCopy | undefined): (effects: Effects) => string | undefined {
    this.commands += 1
    const compare = runOnCopy !== undefined && this.commands >= this.nextCopy ? this.tryCopy(description, runOnCopy) : undefined
    const changedField = this.state.otherFields?.watch(description)
    return (effects) => changedField?.() ?? this.unstorableValue() ?? compare?.(effects)
  }

  private unstorableValue(): string | undefined {
    const { state, reported } = this
    if (!(state instanceof StateField) || this.executor.machine.compaction === 'entries' || this.commands < this.nextValues)
      return undefined
    try {
      const { length } = state.encodePlainData()
      this.nextValues = length > maxBytes ? Infinity : this.commands + length / bytesPerCommand
      this.reported = undefined
    } catch (error) {
      this.reported =
        error instanceof CaptureError ? error.message : `the state cannot be written to a snapshot: ${String(error)}`
    }
    return this.reported === reported ? undefined : this.reported
  }

  private tryCopy(description: string, runOnCopy: RunOnCopy): ((effects: Effects) => string | undefined) | undefined {
    const { name } = this.executor.machine.constructor
    this.nextCopy = this.commands + (this.commands < firstCopies ? 1 : copyInterval)
    const chunks = attempt(() => this.smallSnapshot())
    if (chunks === undefined) return undefined
    let copy: ReturnType<RunOnCopy>
    try {
      copy = runOnCopy(chunks)
    } catch (error) {
      return () => `${name} cannot be restored from its own snapshot: ${String(error)}`
    }
    if (copy === undefined) return undefined
    const { hash } = copy
    const expected = textOf(copy.effects)
    return (effects) => {
      const isSameState = attempt(() => this.executor.stateHash()) === hash
      if (isSameState && textOf(effects) === expected) return undefined
      return (
        `${description} produced a different ${isSameState ? 'result or event' : 'state'} on a copy of ${name} that was restored `
        + 'from a snapshot, so a restarted member would disagree with the others. Keep everything that handlers depend on in '
        + 'the snapshot, and compare stored objects by their ids instead of with ==='
      )
    }
  }

  private smallSnapshot(): Uint8Array[] | undefined {
    const chunks: Uint8Array[] = []
    let bytes = 0
    for (const chunk of this.executor.snapshot()) {
      chunks.push(chunk)
      bytes += chunk.length
      if (bytes <= maxBytes) continue
      this.nextCopy = Infinity
      return undefined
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
