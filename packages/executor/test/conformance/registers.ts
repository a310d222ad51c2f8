import { Command, type Operation, Query, ScheduledCommand } from '@copycat/protocol'
import {
  type ClientSession,
  type Commit,
  type Executor,
  type Scheduled,
  type Snapshottable,
  StateMachine,
  VersionedMap,
} from '@copycat/state-machine'
import type { SeededRandom } from '@copycat/utils/testing'

/** Puts a value. With `ttl` it expires; if it is ephemeral, it goes when its session ends. */
export class Put extends Command<number | undefined> {
  static readonly operation = 'put'
  readonly key: string
  readonly value: number
  readonly ttl: number | undefined
  readonly isEphemeral: boolean

  constructor(key: string, value: number, ttl?: number, isEphemeral: boolean = false) {
    super()
    this.key = key
    this.value = value
    this.ttl = ttl
    this.isEphemeral = isEphemeral
  }
}

export class Remove extends ScheduledCommand<number | undefined> {
  static readonly clientsMaySend = true
  static readonly operation = 'remove'
  readonly key: string

  constructor(key: string) {
    super()
    this.key = key
  }
}

/** Sets a value if the present one is the expected one. */
export class CompareAndSet extends Command<boolean> {
  static readonly operation = 'cas'
  readonly key: string
  readonly expected: number
  readonly value: number

  constructor(key: string, expected: number, value: number) {
    super()
    this.key = key
    this.expected = expected
    this.value = value
  }
}

export class Fail extends Command {
  static readonly operation = 'fail'
}

export class Get extends Query<number | undefined> {
  static readonly operation = 'get'
  readonly key: string

  constructor(key: string) {
    super()
    this.key = key
  }
}

export class All extends Query<[string, Value][]> {
  static readonly operation = 'all'
}

export interface Value {
  readonly value: number
  readonly owner: number
  readonly expires: boolean
}

/** Values that are put, removed, and compared and set, that expire, and that go when their session ends. */
export class Registers extends StateMachine implements Snapshottable {
  protected readonly values: VersionedMap<Value> = new VersionedMap()
  private readonly expiries = new Map<string, Scheduled>()
  protected executor!: Executor

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Put, this.put)
    executor.register(Remove, this.remove)
    executor.register(CompareAndSet, this.compareAndSet)

    executor.register(Fail, () => {
      this.values.set('failed', { value: 1 + (this.values.get('failed')?.value ?? 0), owner: 0, expires: false })
      throw new Error('on purpose')
    })
    executor.register(Get, ({ operation }) => this.values.get(operation.key)?.value)
    executor.register(All, () => [...this.values])
  }

  put({ operation: { key, value, ttl, isEphemeral }, session }: Commit<Put>): number | undefined {
    this.stopExpiry(key)
    if (ttl !== undefined) this.expiries.set(key, this.executor.schedule(ttl, new Remove(key)))
    const previous = this.values.set(key, { value, owner: isEphemeral ? session.id : 0, expires: ttl !== undefined })
    this.tell(key, previous?.value, value)
    return previous?.value
  }

  remove({ operation: { key } }: Commit<Remove>): number | undefined {
    this.stopExpiry(key)
    const previous = this.values.get(key)
    this.values.delete(key)
    this.tell(key, previous?.value, undefined)
    return previous?.value
  }

  compareAndSet({ operation: { key, expected, value } }: Commit<CompareAndSet>): boolean {
    const present = this.values.get(key)
    if (present?.value !== expected) return false

    this.values.set(key, { ...present, value })
    this.tell(key, expected, value)
    return true
  }

  override onClose({ id }: ClientSession): void {
    for (const [key, { owner, value }] of [...this.values]) {
      if (owner !== id) continue

      this.stopExpiry(key)
      this.values.delete(key)
      this.tell(key, value, undefined)
    }
  }

  snapshot(): Iterable<Uint8Array> {
    return this.values.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.values.install(chunks)
    this.expiries.clear()
    for (const timer of this.executor.scheduled())
      if (timer.operation instanceof Remove) this.expiries.set(timer.operation.key, timer)
  }

  private stopExpiry(key: string): void {
    this.expiries.get(key)?.cancel()
    this.expiries.delete(key)
  }

  private tell(key: string, previous: number | undefined, value: number | undefined): void {
    for (const session of this.executor.context.sessions.values()) session.publish({ key, previous, value })
  }
}

export const probes: readonly Query<unknown>[] = [new All()]

/** Uses few keys and values, so that operations affect each other. */
export function randomOperation(random: SeededRandom): Operation<unknown> {
  const key = random.pick(['a', 'b', 'c'])
  const value = random.integer(3)
  switch (random.integer(10)) {
    case 0:
      return new CompareAndSet(key, value, random.integer(3))
    case 1:
    case 2:
      return new Remove(key)
    case 3:
      return new Put(key, value, random.integer(500))
    case 4:
      return new Put(key, value, undefined, true)
    case 5:
      return random.chance(0.1) ? new Fail() : new Get(key)
    default:
      return new Put(key, value)
  }
}
