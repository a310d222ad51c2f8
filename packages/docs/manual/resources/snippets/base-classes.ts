import { Resource, ResourceClient } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient } from '@copycat/testing'
import { type Executor, StateMachine } from '@copycat/state-machine'

class Next extends Command<number> {
  static readonly operation = 'next'
}
class TicketStateMachine extends StateMachine {
  readonly state = { last: 0 }
  configure(executor: Executor): void {
    executor.register(Next, () => ++this.state.last)
  }
}
class TicketOffice extends Resource {
  static readonly type = 'ticket-office'
  static readonly version = 1
  static stateMachine(): StateMachine {
    return new TicketStateMachine()
  }
  next(): Promise<number> {
    return this.submit(new Next())
  }
}

// A test without a cluster:
const copycat = new ResourceClient(new StateMachineClient(new ResourceManager([TicketOffice])))
const office = await copycat.create('/office', TicketOffice)
console.log(await office.next(), await office.next()) // 1 2
