import { Resource, type TransactionParts } from '@copycat/core'
import {
  type CommandContext,
  type DefinedResource,
  type DefinedResourceType,
  defineResource,
  type Table,
  table,
} from '@copycat/define-resource'
import { ApplicationError, Command } from '@copycat/protocol'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { type Executor, StateMachine } from '@copycat/state-machine'

/** A change of the dispatcher, which is also the data of its job. Each run of a handler draws another token. */
export interface Change {
  readonly number: number
  readonly token: number
}

export interface Order {
  /** If above 0, a timer makes another change after this many milliseconds. */
  readonly followUp: number
  /** Whether its changes must pass the gate. */
  readonly isGated: boolean
}

export const queuePath = '/dispatched'
export const gatePath = '/gate'

/** The message with which the gate refuses a write. */
export const gateClosed = 'the gate is closed'

class Pass extends Command {
  static readonly operation = 'pass'
}

class GateMachine extends StateMachine {
  readonly state = {}

  configure(executor: Executor): void {
    executor.register(Pass, () => {}, {
      check({ index }) {
        if (index % 4 === 0) throw new ApplicationError(gateClosed, { code: 'CLOSED' })
      },
    })
  }
}

/** Refuses some writes when they are applied, which the leader cannot foresee. */
export class Gate extends Resource {
  static readonly type = 'gate'
  static readonly stateMachine = (): StateMachine => new GateMachine()

  '~inTransaction'(parts: TransactionParts): { pass(): void } {
    return { pass: () => parts.write(new Pass()) }
  }
}

/**
 * A defined resource whose commands, timers and session hook add one job for each change that they make.
 * @param nextToken returns a number that no run of a handler has had.
 */
export function defineDispatcher(nextToken: () => number): DispatcherType {
  const uses = { queue: { path: queuePath, type: DistributedJobQueue<Change> }, gate: { path: gatePath, type: Gate } }
  type Context = CommandContext<{ tokens: Table<number> }, never, object, never, typeof uses>

  function change(c: Context, isGated: boolean): Change {
    const made = { number: c.state.tokens.size + 1, token: nextToken() }
    c.state.tokens.set(String(made.number), made.token)
    c.uses.queue.add(made)
    if (isGated) c.uses.gate.pass()
    return made
  }

  return defineResource({
    name: 'dispatcher',
    state: { tokens: table<number>() },
    uses,
    timers: {
      followUp: (c) => void change(c, false),
      gatedFollowUp: (c) => void change(c, true),
    },
    commands: {
      order(c, { followUp, isGated }: Order): Change {
        const made = change(c, isGated)
        if (followUp > 0) c.timers[isGated ? 'gatedFollowUp' : 'followUp'].set(String(made.number), { after: followUp })
        return made
      },
    },
    queries: {
      count: (c): number => c.state.tokens.size,
      tokens: (c, numbers: number[]): (number | undefined)[] => numbers.map((number) => c.state.tokens.get(String(number))),
    },
    onSessionEnd(c) {
      // Only a session that has added a job gets here, so the cluster's revision allows this one too.
      change(c, false)
    },
  })
}

interface Commands {
  order(c: never, order: Order): Change
}

interface Queries {
  count(c: never): number
  tokens(c: never, numbers: number[]): (number | undefined)[]
}

export type Dispatcher = DefinedResource<Commands, Queries, object, object>
export type DispatcherType = DefinedResourceType<Dispatcher, never>
