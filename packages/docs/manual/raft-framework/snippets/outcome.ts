import assert from 'node:assert/strict'
import { RaftClient } from '@copycat/client'
import { Command, type Commit, type Executor, RaftServer, StateMachine, Storage } from '@copycat/raft'
import { LocalTransport } from '@copycat/transport-local'

class Withdraw extends Command<number> {
  static readonly operation = 'withdraw'
  readonly amount: number

  constructor(amount: number) {
    super()
    this.amount = amount
  }
}

class Account extends StateMachine {
  private readonly state = { balance: 100 }

  configure(executor: Executor): void {
    executor.register(Withdraw, this.withdraw)
  }

  private withdraw({ operation: { amount } }: Commit<Withdraw>): number {
    if (amount > this.state.balance) throw new RangeError(`the balance is ${this.state.balance}`)
    this.state.balance -= amount
    return this.state.balance
  }
}

const transport = new LocalTransport()
const members = [{ id: 1, host: 'server-1', port: 5001 }]
const storage = new Storage({ level: 'MEMORY' })
const server = await RaftServer.open({ memberId: 1, members, transport, storage, stateMachine: new Account() })
const client = await RaftClient.open({ members, transport })

// #region outcome
// The handler ran and threw an error.
await assert.rejects(client.submit(new Withdraw(500)), {
  code: 'COPYCAT_APPLICATION',
  outcome: 'applied',
  message: /the balance is 100/,
})

// No server is reachable, so the command was never sent.
await server.close()
const unsent = client.submit(new Withdraw(10), { timeout: 100 })
await assert.rejects(unsent, { code: 'COPYCAT_TIMEOUT', outcome: 'not-applied' })
// #endregion outcome

await client.close()
