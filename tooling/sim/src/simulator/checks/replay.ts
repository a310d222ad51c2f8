import { StateMachineExecutor } from '@copycat/executor'
import { ReplicatedState } from '@copycat/replicated-state'
import { StateMachine } from '@copycat/state-machine'
import type { StateMachineRuntime } from '@copycat/state-machine/runtime'
import type { Block } from '@copycat/raft-types'
import { cutBlock } from '@copycat/storage'
import { type Context, type LogIndex, silentLogger } from '@copycat/utils'
import { crc32 } from 'node:zlib'
import type { CheckedMachine } from '../workload/store-machine.ts'

/** Applies the committed history again, after a run. */
export class Replay {
  private readonly blocks: readonly Block[]
  private readonly machine: () => (StateMachine | StateMachineRuntime) & CheckedMachine
  private readonly context: Context
  private readonly states: (index: LogIndex) => number | undefined
  /** Hash of the sessions and the state after the last entry, from the first replay. Later replays must match it. */
  private lastHash: number | undefined

  /**
   * @param machine makes a new state machine.
   * @param states the state hash of the servers after an index, where it is known.
   */
  constructor(
    blocks: readonly Block[],
    machine: () => (StateMachine | StateMachineRuntime) & CheckedMachine,
    context: Context,
    states: (index: LogIndex) => number | undefined,
  ) {
    this.blocks = blocks.flatMap((block) => piecesOf(block, states))
    this.machine = machine
    this.context = context
    this.states = states
  }

  /**
   * Applies the history to a new state machine and new sessions.
   * @param snapshot the chunks of a snapshot: only the entries after it are applied.
   * @returns the difference to the servers, or to an earlier replay; undefined when there is none.
   */
  differs(snapshot: Iterable<Uint8Array> = []): string | undefined {
    const machine = this.machine()
    const runtime = machine instanceof StateMachine ? new StateMachineExecutor(machine, {}) : machine
    const { context } = this
    const state = new ReplicatedState(runtime, { memberId: 0, context, logger: silentLogger })
    const chunks = [...snapshot]
    if (chunks.length > 0) state.install(chunks)

    const from = chunks.length > 0 ? `the snapshot at ${state.lastApplied}` : 'the start'
    if (state.lastApplied > 0 && this.isOther(state.lastApplied, machine)) return `${from} has another state than the servers`

    for (const block of this.blocks) {
      const lastIndex = block.firstIndex + block.count - 1
      if (lastIndex <= state.lastApplied) continue

      try {
        while (state.lastApplied < lastIndex) {
          state.turn.begin()
          state.apply(block)
        }
      } catch (error) {
        return `a replay from ${from} fails at ${state.lastApplied}: ${String(error)}`
      }

      if (this.isOther(lastIndex, machine))
        return `after entry ${lastIndex} a replay from ${from} has another state than the servers`
    }

    const hash = ((runtime.stateHash?.() ?? 0) + state.sessions.hash()) >>> 0
    this.lastHash ??= hash

    return this.lastHash === hash
      ? undefined
      : `a replay from ${from} ends with other sessions, timers or fields than one from the start`
  }

  private isOther(index: LogIndex, { hash }: CheckedMachine): boolean {
    const expected = this.states(index)
    return expected !== undefined && expected !== hash
  }
}

/** Splits a block after each index for which a state hash is known, so that the replay can compare hashes there. */
function piecesOf(block: Block, states: (index: LogIndex) => number | undefined): readonly Block[] {
  const last = block.firstIndex + block.count - 1
  const pieces: Block[] = []
  for (let from = block.firstIndex, index = from; index <= last; index++) {
    if (index < last && states(index) === undefined) continue
    pieces.push(cutBlock(block, from, index, (bytes) => crc32(bytes)))
    from = index + 1
  }

  return pieces
}
