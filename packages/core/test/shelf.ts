import type { Consistency } from '@copycat/protocol'
import { CopycatError, type Listener } from '@copycat/utils'
import {
  type CallOptions,
  Command,
  type EventRequest,
  EventType,
  type ListenerOptions,
  Query,
  type ReadOptions,
  Resource,
  type StateMachine,
  type TransactionParts,
  type WaitOptions,
} from '../src/index.ts'
import { ScriptedClient } from './scripted-client.ts'

export class Put extends Command<number> {
  static readonly operation = 'put'
  readonly item: unknown

  constructor(item: unknown) {
    super()
    this.item = item
  }
}

export class Count extends Query<number | undefined> {
  static readonly operation = 'count'
  readonly item: string

  constructor(item: string) {
    super()
    this.item = item
  }
}

class Estimate extends Query<number> {
  static readonly operation = 'estimate'
  override readonly consistency: Consistency = 'SERIALIZABLE'
  override readonly maxStaleness = 500
}

class Take extends Command<string | undefined> {
  static readonly operation = 'take'
}

class IsWaiting extends Query<boolean> {
  static readonly operation = 'isWaiting'
}

class Withdraw extends Command {
  static readonly operation = 'withdraw'
}

interface Delivery {
  readonly request: number
  readonly item: string
}

export const added: EventType<string> = new EventType('added')
export const delivered: EventType<Delivery> = new EventType('delivered')

/** The client half of a resource, with one method for each kind of call that `Resource` offers. */
export class Shelf extends Resource {
  static readonly type = 'shelf'

  static stateMachine(): StateMachine {
    throw new Error('a client never creates the state machine')
  }

  get epoch(): number {
    return this.eventEpoch
  }

  put(item: unknown, options?: CallOptions): Promise<number> {
    return this.submit(new Put(item), options)
  }

  count(item: string, options?: ReadOptions): Promise<number | undefined> {
    return this.submit(new Count(item), options)
  }

  estimate(options?: ReadOptions): Promise<number> {
    return this.submit(new Estimate(), options)
  }

  restock(isWanted?: () => boolean): Promise<number> {
    return this.submitWithRetry(new Put('stock'), isWanted)
  }

  inspect(inspector: () => Promise<void>, options?: CallOptions): Promise<void> {
    return this.withinLimit({ ...options, operation: 'inspect' }, (_, meanwhile) => meanwhile(inspector()))
  }

  withdraw(options?: CallOptions): Promise<void> {
    return this.submitRelease(new Withdraw(), options)
  }

  take(options?: WaitOptions, changes?: Partial<EventRequest<Delivery, string>>): Promise<string> {
    const request: EventRequest<Delivery, string> = {
      operation: 'take',
      type: delivered,
      request: this.nextRequest(),
      answer: ({ item }) => item,
      ask: (limits) => this.submit(new Take(), limits).then((value) => (value === undefined ? undefined : { value })),
      isPending: () => this.submitWithRetry(new IsWaiting()),
      withdraw: () => this.withdraw(),
    }
    return this.awaitEvent({ ...request, ...changes }, options)
  }

  onAdded(topic: string, callback: (item: string) => void, options?: ListenerOptions): Promise<Listener> {
    return this.subscribe(added, topic, callback, options)
  }

  overhear(callback: (item: string) => void): Listener {
    return this.onEvent(added, callback)
  }

  '~inTransaction'(parts: TransactionParts): TransactionParts {
    return parts
  }
}

/** Larger than 32 bits, as the index of a long log is. */
export const id: number = 2 ** 32 + 7

export async function openShelf(): Promise<{ client: ScriptedClient; shelf: Shelf }> {
  const client = new ScriptedClient()
  return { client, shelf: await client.create('/shelf', Shelf, id) }
}

/** An error as it arrives from a server: with a code, but without the details that only the caller knows. */
export function refusal(code: CopycatError['code'], message = 'refused'): CopycatError {
  return new CopycatError(code, message, { outcome: 'not-applied' })
}
