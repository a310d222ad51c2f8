import { EventType } from '@copycat/core'
import { Subscribers } from '@copycat/kit'
import type { ResourceUser, StateSummary } from '@copycat/protocol'
import {
  type ClientSession,
  type Executor,
  type SnapshotInstallation,
  runToEnd,
  SnapshotParts,
  type Snapshottable,
} from '@copycat/state-machine'
import type { LogIndex, SessionId } from '@copycat/utils'
import type { Holder } from './permit-operations.ts'
import { PermitStateMachine } from './permit-state-machine.ts'

/** The event for listeners when another candidate leads, or none. */
export const leaderChanged: EventType<Holder | undefined> = new EventType<Holder | undefined>('leaderChanged')

/** The replicated state of an election: a lock whose holder is the leader, and the sessions that listen to changes. */
export class ElectionStateMachine extends PermitStateMachine implements Snapshottable {
  static override readonly deterministic = true
  static override readonly '~builtIn' = true

  private readonly subscribers = new Subscribers()
  /** Epoch of the leader that was last published to the listeners. 0: there is none. */
  private known: LogIndex = 0
  private readonly all = new SnapshotParts(
    {
      snapshot: () => super.snapshot(),
      install: (chunks) => runToEnd(super.installInSlices(chunks)),
      installInSlices: (chunks) => super.installInSlices(chunks),
    },
    this.subscribers,
  )

  constructor() {
    super(1, 'fixed')
  }

  override configure(executor: Executor): void {
    super.configure(executor)
    this.subscribers.configure(executor)
  }

  override onClose(session: ClientSession): void {
    this.subscribers.end(session)
    super.onClose(session)
  }

  override owningSessions(): Iterable<SessionId> {
    return [...super.owningSessions(), ...this.subscribers.owningSessions()]
  }

  override summarize(): StateSummary {
    return this.subscribers.summarize(super.summarize())
  }

  override *listUsers(key?: string): Iterable<ResourceUser> {
    yield* super.listUsers(key)
    if (key === undefined) yield* this.subscribers.summarize().users ?? []
  }

  override onDelete(): void {
    this.subscribers.delete(super.owningSessions())
  }

  override snapshot(): Iterable<Uint8Array> {
    return this.all.snapshot()
  }

  override *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    yield* this.all.installInSlices(chunks)
    this.known = this.holders()[0]?.[0] ?? 0
  }

  /** Publishes one event for each change, also if a leader follows another one in the same step. */
  protected override onHoldersChanged(): void {
    const [leader] = this.holders()
    const epoch = leader?.[0] ?? 0
    if (epoch === this.known) return

    this.known = epoch
    if (this.subscribers.has()) this.subscribers.publish(leaderChanged.of(leader))
  }
}
