import {
  changed,
  type CommitOf,
  isExpectedValue,
  opaqueText,
  publishedChange,
  type StoredChange,
  StoredValues,
  Subscribers,
  type Versioned,
  writtenChange,
} from '@copycat/kit'
import type { Command, StateSummary } from '@copycat/protocol'
import {
  cannotFail,
  type ClientSession,
  type Commit,
  type Executor,
  type Position,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotParts,
} from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { CompareAndSet, Get, GetAndSet, GetVersioned, Set, SetIfVersion, type Write } from './value-operations.ts'

/** Key of the only value in `StoredValues`. */
// Decides replicated state.
const key = ''

/** The replicated state of an atomic value. Replicas store its bytes and never deserialize them. */
export class ValueStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true
  static readonly revision: number = 3

  private readonly values = new StoredValues((_key, { value }, { index }) => {
    this.publishChange({ type: 'expire', version: index, key, value: undefined, previous: value })
  })
  private readonly subscribers = new Subscribers()
  private readonly parts = new SnapshotParts(this.values, this.subscribers)

  configure(executor: Executor): void {
    this.values.configure(executor)
    this.subscribers.configure(executor)

    executor.register(Set, (commit) => void this.write(commit), cannotFail)
    executor.register(GetAndSet, (commit) => this.write(commit))
    executor.register(CompareAndSet, this.compareAndSet)
    executor.register(SetIfVersion, this.setIfVersion)

    executor.register(Get, () => this.values.get(key)?.value)
    executor.register(GetVersioned, (): Versioned | undefined => this.values.get(key), cannotFail)
  }

  override onClose(session: ClientSession, position: Position): void {
    this.subscribers.end(session)
    this.values.end(session, position)
  }

  override owningSessions(): SessionId[] {
    return [...this.subscribers.owningSessions(), ...this.values.owningSessions()]
  }

  override summarize(): StateSummary {
    return this.subscribers.summarize()
  }

  override *recreate(time: number): Iterable<Command<unknown>> {
    for (const [, value, retention] of this.values.lasting(time)) yield new SetIfVersion({ version: 0, value, retention })
  }

  override onDelete(): void {
    this.subscribers.delete()
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    yield* this.parts.installInSlices(chunks)
  }

  private compareAndSet(commit: CommitOf<typeof CompareAndSet>): boolean {
    const { expected, acceptsNone } = commit.operation.input
    const present = this.values.get(key)?.value
    const matches = present === undefined ? acceptsNone : isExpectedValue(present, expected, commit.revision)
    if (!matches) return false

    this.write(commit)
    return true
  }

  private setIfVersion(commit: CommitOf<typeof SetIfVersion>): boolean {
    const present = this.values.get(key)
    const isUnchanged = (present?.version ?? 0) === commit.operation.input.version
    if (isUnchanged) this.write(commit)
    return isUnchanged
  }

  /** @returns the previous value. */
  private write(commit: Commit<{ readonly input: Write }>): string | undefined {
    const { operation, index } = commit
    const value = opaqueText(operation.input.value)
    const previous = this.values.set(key, value, operation.input.retention, commit)?.value
    this.publishChange(writtenChange(index, key, value, previous))
    return previous
  }

  private publishChange(change: StoredChange): void {
    if (this.subscribers.admits()) this.subscribers.publish(changed.of(publishedChange(change)))
  }
}
