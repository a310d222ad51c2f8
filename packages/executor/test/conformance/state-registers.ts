import { type ClientSession, type Commit, type Executor, StateMachine, VersionedMap } from '@copycat/state-machine'
import { All, CompareAndSet, Fail, Get, Put, Remove } from './registers.ts'

/** What `Registers` does, with a field `state` in place of `snapshot()` and `install()`. */
export class StateRegisters extends StateMachine {
  private readonly state = { values: new VersionedMap<number>(), owners: new Map<string, number>(), failures: 0 }

  configure(executor: Executor): void {
    const { state } = this
    executor.register(Put, this.put)
    executor.register(Remove, ({ operation: { key } }) => this.take(key))
    executor.register(CompareAndSet, ({ operation: { key, expected, value } }) => {
      if (state.values.get(key) !== expected) return false
      state.values.set(key, value)
      return true
    })

    executor.register(Fail, () => {
      state.failures += 1
      throw new Error('on purpose')
    })
    executor.register(Get, ({ operation }) => state.values.get(operation.key))
    executor.register(All, () =>
      Array.from(state.values, ([key, value]) => [key, { value, owner: state.owners.get(key) ?? 0, expires: false }]),
    )
  }

  protected put({ operation: { key, value, isEphemeral }, session }: Commit<Put>): number | undefined {
    const previous = this.take(key)
    this.state.values.set(key, value)
    if (isEphemeral) this.state.owners.set(key, session.id)
    return (previous ?? 0) + this.state.failures
  }

  override onClose({ id }: ClientSession): void {
    for (const [key, owner] of this.state.owners) if (owner === id) this.take(key)
  }

  private take(key: string): number | undefined {
    const value = this.state.values.get(key)
    this.state.values.delete(key)
    this.state.owners.delete(key)
    return value
  }
}
