// #region resource
import { Resource } from '@copycat/core'
import {
  countField,
  defineCommand,
  defineQuery,
  IncrementalLoop,
  noField,
  noResult,
  RequestTable,
  type SessionRequest,
} from '@copycat/kit'
import { type ClientSession, type Executor, StateMachine } from '@copycat/state-machine'

// The arguments are a name, an input codec and a result codec.
const Enter = defineCommand('enter', countField, noResult)
const Count = defineQuery('count', noField, countField)

class VisitorsStateMachine extends StateMachine {
  private readonly visits = new RequestTable<SessionRequest>()
  private readonly loop = new IncrementalLoop((session) => this.removeVisits(session))

  configure(executor: Executor): void {
    this.loop.configure(executor)
    executor.register(Enter, ({ session, operation }) => this.visits.set({ session: session.id, request: operation.input }))
    executor.register(Count, () => this.visits.size)
  }

  override onClose(session: ClientSession): void {
    this.removeVisits(session.id)
  }

  override owningSessions(): Iterable<number> {
    return this.visits.sessions()
  }

  private removeVisits(session: number): void {
    for (const visit of this.visits.of(session)) {
      // Stop so that other commands can run. IncrementalLoop calls this method again afterward.
      if (this.loop.shouldYield(session)) return
      this.visits.delete(visit)
    }
  }

  snapshot(): Iterable<Uint8Array> {
    return this.visits.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.visits.install(chunks)
  }
}

class Visitors extends Resource {
  static readonly type = 'visitors'

  static stateMachine(): StateMachine {
    return new VisitorsStateMachine()
  }

  enter(): Promise<void> {
    return this.submit(new Enter(this.nextRequest()))
  }

  count(): Promise<number> {
    return this.submit(new Count())
  }
}
// #endregion resource

// #region test
import assert from 'node:assert/strict'
import { createFixture } from '@copycat/testing'

const { parties } = await createFixture(Visitors)
const ada = parties[0]!
const bob = parties[1]!

for (let visit = 0; visit < 20; visit++) await ada.resource.enter()
await bob.resource.enter()
assert.equal(await bob.resource.count(), 21)

ada.client.end('expired')
assert.equal(await bob.resource.count(), 1)
// #endregion test
