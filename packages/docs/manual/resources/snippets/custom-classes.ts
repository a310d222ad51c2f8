import assert from 'node:assert/strict'
import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, TestCluster } from '@copycat/testing'
// #region office
import { Command, type Commit, type Executor, Resource, StateMachine } from '@copycat/all'

/** Takes `count` tickets and returns the first ticket's number. */
class Take extends Command<number> {
  static readonly operation = 'take'
  readonly count: number

  constructor(count: number) {
    super()
    this.count = count
  }
}

class TicketStateMachine extends StateMachine {
  private readonly state = { last: 0 }

  configure(executor: Executor): void {
    executor.register(Take, (commit) => this.take(commit))
  }

  private take({ operation: { count } }: Commit<Take>): number {
    // Validate first, because clients can send anything.
    if (!Number.isInteger(count) || count < 1 || count > 10) throw new RangeError('take 1 to 10 tickets')
    this.state.last += count
    return this.state.last - count + 1
  }
}

class TicketOffice extends Resource {
  static readonly type = 'ticket-office'
  static readonly version = 1

  static stateMachine(): StateMachine {
    return new TicketStateMachine()
  }

  take(count: number): Promise<number> {
    return this.submit(new Take(count))
  }
}
// #endregion office

await using cluster = await TestCluster.open({ resources: [TicketOffice] })
const copycat = await cluster.client()

// #region use
const office = await copycat.create('/office', TicketOffice)
console.log(await office.take(2), await office.take(1)) // 1 3
// #endregion use

await assert.rejects(office.take(undefined as never), /take 1 to 10 tickets/)
assert.equal(await office.take(1), 4)

async function test(): Promise<void> {
  // #region test
  const client = new ResourceClient(new StateMachineClient(new ResourceManager([TicketOffice])))
  const tested = await client.create('/office', TicketOffice)
  assert.equal(await tested.take(10), 1)
  await assert.rejects(tested.take(11), { code: 'COPYCAT_APPLICATION', message: /take 1 to 10 tickets/ })
  // #endregion test
}
await test()
