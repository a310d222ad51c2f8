import assert from 'node:assert/strict'
import type { LogIndex } from '@copycat/utils'
import type { DeterminismGuard } from '../determinism-guard.ts'
import type { ModelLog } from './model-log.ts'
import { ModelReplica, type Output } from './model-replica.ts'
import type { StateMachineSetup } from './suite-options.ts'

/** The outputs and states that the whole log leads to. The suite compares every other replica with them. */
export class Reference {
  readonly log: ModelLog
  private readonly outputs: Output[] = []
  private readonly states: ReadonlyMap<string, string>[] = []
  private readonly answers = new Map<LogIndex, readonly string[]>()

  constructor(setup: StateMachineSetup, log: ModelLog, determinismGuard: DeterminismGuard) {
    this.log = log
    const replica = new ModelReplica(setup, determinismGuard)
    this.states.push(replica.state())

    for (const entry of log.entries) {
      this.outputs.push(replica.apply(entry))
      this.answers.set(entry.index, this.answersOf(replica, entry.index))
      this.states.push(replica.state())
    }
  }

  get lastIndex(): LogIndex {
    return this.log.entries.length
  }

  /**
   * Compares what a replica did with the entry that it applied last, and its answers to the queries after that entry.
   * @param subject describes the replica in messages.
   * @throws {AssertionError} when they differ from those of the whole log.
   */
  compareOutput(replica: ModelReplica, output: Output, subject: string): void {
    const index = replica.applied
    const expected = this.outputs[index - 1]!

    assert.equal(output.result, expected.result, `${subject}: the result of entry ${index} differs from that of the whole log`)
    assert.deepEqual(
      output.events,
      expected.events,
      `${subject}: the events of entry ${index} differ from those of the whole log`,
    )
    assert.deepEqual(
      this.answersOf(replica, index),
      this.answers.get(index),
      `${subject}: the answer to a query after entry ${index} differs from that of the whole log`,
    )
  }

  /** @throws {AssertionError} when the state of a replica differs from that of the whole log at the same index. */
  compareState(replica: ModelReplica, subject: string): void {
    const state = replica.state()
    for (const [what, expected] of this.states[replica.applied]!) {
      const message = `${subject}: after entry ${replica.applied}, ${what} differs from that of the whole log`
      assert.equal(state.get(what), expected, message)
    }
  }

  private answersOf(replica: ModelReplica, index: LogIndex): readonly string[] {
    return (this.log.queries.get(index) ?? []).map((query) => replica.query(query))
  }
}
