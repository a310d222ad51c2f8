import { inTransaction, Resource, type TransactionParts, type WriteOptions } from '@copycat/core'
import { ApplicationError, Command, Query } from '@copycat/protocol'
import { cannotFail, type Commit, type Executor, StateMachine } from '@copycat/state-machine'
import { defineResource, table } from '../src/index.ts'

class Post extends Command {
  static readonly operation = 'post'
  readonly text: string

  constructor(text: string) {
    super()
    this.text = text
  }
}

class Block extends Command {
  static readonly operation = 'block'
  readonly prefix: string | undefined

  constructor(prefix: string | undefined) {
    super()
    this.prefix = prefix
  }
}

class List extends Query<string[]> {
  static readonly operation = 'list'
}

class OutboxMachine extends StateMachine {
  readonly state: { texts: string[]; blocked: string | undefined } = { texts: [], blocked: undefined }

  configure(executor: Executor): void {
    executor.register(Post, ({ operation }) => void this.state.texts.push(operation.text), { check: this.checkPost })
    executor.register(Block, ({ operation }) => void (this.state.blocked = operation.prefix))
    executor.register(List, () => this.state.texts, cannotFail)
  }

  private checkPost({ operation: { text } }: Commit<Post>): void {
    const { blocked } = this.state
    if (blocked !== undefined && text.startsWith(blocked)) throw new ApplicationError(`${text} is blocked`, { code: 'BLOCKED' })
  }
}

interface OutboxView {
  post(text: string, options?: WriteOptions): void
  /** Replaces the text that this transaction has last written in this way. */
  postLatest(text: string): void
  list(): Promise<string[]>
}

/** A third party's resource class, which refuses texts by a rule that a leader can't foresee. */
export class Outbox extends Resource {
  static readonly type = 'outbox'
  static readonly stateMachine = (): StateMachine => new OutboxMachine()

  block(prefix: string | undefined): Promise<void> {
    return this.submit(new Block(prefix))
  }

  list(): Promise<string[]> {
    return this.submit(new List())
  }

  [inTransaction](parts: TransactionParts): OutboxView {
    return {
      post: (text) => parts.write(new Post(text)),
      postLatest: (text) => parts.write(new Post(text), 'latest'),
      list: async () => parts.read(new List()),
    }
  }
}

export const Orders = defineResource({
  name: 'orders',
  state: { placed: table<boolean>(), reminders: 0 },
  errors: ['CANCELLED'],
  uses: { outbox: { path: '/outbox', type: Outbox } },
  timers: {
    remind(c, id) {
      c.state.reminders += 1
      c.uses.outbox.post(`remind ${id}`)
    },
  },
  commands: {
    place(c, id: string) {
      c.state.placed.set(id, true)
      c.uses.outbox.post(`place ${id}`)
      return id === 'cancelled' ? c.fail('CANCELLED') : c.state.placed.size
    },
    remind(c, ids: string[]) {
      for (const id of ids) c.timers.remind.set(id, { after: 1_000 })
    },
  },
  queries: { counts: (c) => ({ placed: c.state.placed.size, reminders: c.state.reminders }) },
})
