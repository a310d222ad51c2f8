import type { CommitOf } from '@copycat/kit'
import type { Command } from '@copycat/protocol'
import { cannotFail, type Executor, SnapshotList, type Snapshottable, StateMachine } from '@copycat/state-machine'
import { Add, CompareAndSetLong, GetLong, SetLong } from './long-operations.ts'

/**
 * A transaction may contain only one command for each subject. All changes use this subject, because two additions that pass
 * their overflow checks separately could overflow together.
 */
const subject = 'value'

/** The state of an atomic long. */
export class LongStateMachine extends StateMachine implements Snapshottable {
  static override readonly deterministic = true

  private value = 0n
  private readonly list = new SnapshotList<bigint>(
    () => [this.value],
    ([value]) => {
      this.value = value!
    },
  )

  configure(executor: Executor): void {
    executor.register(Add, this.add, { check: this.checkAdd })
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

  private checkAdd({ operation }: CommitOf<typeof Add>): string {
    checkFits(this.value + operation.input.delta)
    return subject
  }

  private add({ operation }: CommitOf<typeof Add>): bigint {
    const { delta, returnsPrevious } = operation.input
    const previous = this.replace(this.value + delta)
    return returnsPrevious ? previous : this.value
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
