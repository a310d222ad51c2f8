import type { CommitOf } from '@copycat/kit'
import type { Command } from '@copycat/protocol'
import { cannotFail, type Executor, SnapshotList, type Snapshottable, StateMachine } from '@copycat/state-machine'
import { CompareAndSetLong, GetLong, Increment, SetLong } from './long-operations.ts'

/**
 * A transaction may contain only one command for each subject. All changes use this subject, because two additions that pass
 * their overflow checks separately could overflow together.
 */
const subject = 'value'

/** The state of an atomic long. */
export class LongStateMachine extends StateMachine implements Snapshottable {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  private value = 0n
  private readonly list = new SnapshotList<bigint>(
    () => [this.value],
    ([value]) => {
      this.value = value!
    },
  )

  configure(executor: Executor): void {
    executor.register(Increment, this.increment, { check: this.checkIncrement })
    executor.register(SetLong, ({ operation }) => this.replace(operation.input), { check: () => subject })
    executor.register(CompareAndSetLong, ({ operation }) => {
      const { expected, value } = operation.input
      if (this.value !== expected) return false

      this.replace(value)
      return true
    })
    executor.register(GetLong, () => this.value, cannotFail)
  }

  override recreate(): Iterable<Command<unknown>> {
    return [new CompareAndSetLong({ expected: 0n, value: this.value })]
  }

  snapshot(): Iterable<Uint8Array> {
    return this.list.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.list.install(chunks)
  }

  private checkIncrement({ operation }: CommitOf<typeof Increment>): string {
    checkFits(this.value + operation.input)
    return subject
  }

  private increment({ operation }: CommitOf<typeof Increment>): bigint {
    this.replace(this.value + operation.input)
    return this.value
  }

  private replace(value: bigint): bigint {
    checkFits(value)
    const previous = this.value
    this.value = value
    return previous
  }
}

function checkFits(value: bigint): void {
  // The error message omits the number: converting a `bigint` of 8 MB to decimal digits takes ten seconds.
  if (BigInt.asIntN(64, value) !== value) throw new RangeError('the number does not fit in 64 bits')
}
