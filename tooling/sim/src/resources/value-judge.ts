import {
  check,
  type CheckResult,
  type CounterInput,
  counterModel,
  type CounterOutput,
  HistoryRecorder,
  report,
  type VersionedRegisterInput,
  versionedRegisterModel,
  type VersionedRegisterOutput,
} from '@copycat-tooling/linearizability'

/** Histories of atomic longs and counters in maps, and of values with versions: keys of maps, and atomic values. */
export class ValueJudge {
  readonly registers: HistoryRecorder<VersionedRegisterInput, VersionedRegisterOutput> = new HistoryRecorder()
  readonly counters: HistoryRecorder<CounterInput, CounterOutput> = new HistoryRecorder()

  /** Judges all histories. @returns what is wrong; undefined when they are linearizable. */
  verdict(): string | undefined {
    return (
      textOf(check(this.registers.history(), versionedRegisterModel())) ?? textOf(check(this.counters.history(), counterModel()))
    )
  }
}

function textOf<Input, Output>(result: CheckResult<Input, Output>): string | undefined {
  return result.verdict === 'linearizable' ? undefined : report(result)
}
