import {
  type Executor,
  forEachInSlices,
  type SnapshotInstallation,
  runToEnd,
  StateMachine,
  VersionedMap,
} from '@copycat/state-machine'

// #region machine
class Users extends StateMachine {
  readonly emails = new VersionedMap<string>()
  /** This index is rebuilt instead of being saved. */
  readonly namesByEmail = new Map<string, string>()

  configure(_executor: Executor): void {}

  snapshot(): Iterable<Uint8Array> {
    return this.emails.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    runToEnd(this.installInSlices(chunks))
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.namesByEmail.clear()
    yield* this.emails.installInSlices(chunks)
    yield* forEachInSlices(this.emails, ([name, email]) => this.namesByEmail.set(email, name))
  }
}
// #endregion machine

const leader = new Users()
const follower = new Users()
leader.emails.set('ada', 'ada@example.com')
follower.install(leader.snapshot())
console.log(follower.namesByEmail.get('ada@example.com')) // ada
