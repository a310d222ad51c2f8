import { type ClientSession, type Commit, type Executor, type Position, StateMachine } from '@copycat/state-machine'
import type { LogIndex, SessionId } from '@copycat/utils'
import type { Invariant } from '../invariants.ts'
import { Change, Expire, Free, Look, type StoreEvent, type StoreInput, type StoreOutput } from './store-operations.ts'

/**
 * Called when a replica finds a violation while it applies an entry. The cause is always a server that applied an entry twice,
 * out of order or for a closed session.
 */
export type ReportViolation = (invariant: Invariant, text: string) => void

interface Register {
  value: number | null
  version: number
}

/** A state machine whose state shows whether everything was applied once and in order. */
export interface CheckedMachine {
  /** A hash over every applied operation with its index and result. Equal on all servers that have applied the same entries. */
  readonly hash: number
  /** Whether this session is open. Absent when the state machine does not know. */
  hasSession?(session: SessionId): boolean
  /** Index of the entry that ended this session; undefined when it has not ended. */
  endOf?(session: SessionId): LogIndex | undefined
}

/**
 * The replicated state of a simulated run: registers, counters, sets, queues and locks. It is small enough for a linearizability
 * check, and varied enough to show every mistake.
 */
export class StoreMachine extends StateMachine implements CheckedMachine {
  private readonly state = {
    hash: 0x811c9dc5,
    registers: new Map<string, Register>(),
    sets: new Map<string, Set<number>>(),
    queues: new Map<string, number[]>(),
    locks: new Map<string, number>(),
    applied: [] as (number | undefined)[],
    /** For each open session, the `order` (sequence number) of its last command. */
    orders: new Map<SessionId, { last: number }>(),
    /** Sessions that get events about changes. */
    subscribers: new Set<SessionId>(),
    /** Number of events that each open session was sent. */
    told: new Map<SessionId, number>(),
    ends: new Map<SessionId, LogIndex>(),
    lastTime: 0,
  }
  private readonly report: ReportViolation
  private readonly onApplied: (id: number, index: number) => void
  private readonly onTold: (session: SessionId, number: number, index: number) => void
  private executor: Executor | undefined

  /**
   * @param onApplied called for every command that takes effect.
   * @param onTold called for every event that is published to a session.
   */
  constructor(
    report: ReportViolation = () => {},
    onApplied: (id: number, index: number) => void = () => {},
    onTold: (session: SessionId, number: number, index: number) => void = () => {},
  ) {
    super()
    this.onTold = onTold
    this.report = report
    this.onApplied = onApplied
  }

  get hash(): number {
    return this.state.hash
  }

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Change, this.change)
    executor.register(Free, this.change)
    executor.register(Look, this.look)
    executor.register(Expire, this.expire)
  }

  hasSession(session: SessionId): boolean {
    return this.state.orders.has(session)
  }

  endOf(session: SessionId): LogIndex | undefined {
    return this.state.ends.get(session)
  }

  override onRegister({ id }: ClientSession, position: Position): void {
    this.mix(id, position.index, 1)
    this.state.orders.set(id, { last: 0 })
  }

  override onUnregister({ id }: ClientSession, position: Position): void {
    this.mix(id, position.index, 2)
  }

  override onExpire({ id }: ClientSession, position: Position): void {
    this.mix(id, position.index, 3)
  }

  override onClose({ id }: ClientSession, position: Position): void {
    this.state.told.delete(id)
    this.state.subscribers.delete(id)
    this.tell(position.index, `session ${id} ends`)
    if (!this.state.orders.delete(id)) this.report('session-cleanup', `session ${id} ended twice, at ${position.index} again`)
    this.state.ends.set(id, position.index)
  }

  private change(commit: Commit<Change>): StoreOutput {
    const {
      operation,
      session: { id: session },
      index,
      time,
    } = commit

    const before = this.state.applied[operation.id]
    if (before !== undefined)
      this.report('exactly-once', `command ${operation.id} took effect at ${before} and again at ${index}`)
    this.state.applied[operation.id] = index
    this.onApplied(operation.id, index)

    const order = this.state.orders.get(session)
    if (order === undefined)
      this.report('session-cleanup', `command ${operation.id} at ${index} took effect for session ${session}, which is not open`)
    else {
      if (operation.order <= order.last)
        this.report(
          'program-order',
          `command ${operation.order} of session ${session} took effect at ${index} after ${order.last}`,
        )
      order.last = operation.order
    }

    if (time < this.state.lastTime)
      this.report('state-machine-safety', `logged time went back from ${this.state.lastTime} to ${time} at ${index}`)
    this.state.lastTime = time

    const result = this.run(operation, commit)
    if (this.state.subscribers.size > 0) this.tell(index, `${operation.action} ${operation.key}`)
    this.mix(operation.id, index, hashOf(result))
    return result
  }

  private run(input: StoreInput, commit: Commit<Change>): StoreOutput {
    const { key, value, expected } = input
    switch (input.action) {
      case 'put':
        return this.put(key, value, commit.index)
      case 'putFor': {
        this.executor!.schedule(expected, new Expire(key, commit.index))
        return this.put(key, value, commit.index)
      }
      case 'cas':
        return this.compareAndSet(key, expected, value, commit.index)
      case 'add':
        return this.add(key, value)
      case 'insert':
        return this.insert(key, value)
      case 'remove':
        return this.setOf(key).delete(value) ? 1 : 0
      case 'push':
        return this.queueOf(key).push(value)
      case 'pop':
        return this.queueOf(key).shift() ?? null
      case 'lock':
        return this.lock(key, commit)
      case 'unlock':
        return this.unlock(key, expected)
      case 'subscribe':
        return this.subscribe(commit.session)
      case 'unsubscribe':
        return this.state.subscribers.delete(commit.session.id) ? 1 : 0
      case 'fail': {
        for (const session of this.subscribers()) session.publish([0, commit.index, 'nobody may see this'] satisfies StoreEvent)
        throw new Error(`command ${String(commit.operation.id)} fails on purpose`)
      }
      default:
        return this.read(input, commit.session.id)
    }
  }

  private look(commit: Commit<Look>): StoreOutput {
    return this.read(commit.operation, commit.session.id)
  }

  private read({ action, key, value }: StoreInput, session: SessionId): StoreOutput {
    switch (action) {
      case 'get': {
        const register = this.state.registers.get(key)
        return [register?.value ?? null, register?.version ?? 0]
      }
      case 'sum':
        return this.state.registers.get(key)?.value ?? 0
      case 'has':
        return this.state.sets.get(key)?.has(value) === true ? 1 : 0
      case 'told':
        return this.state.told.get(session) ?? 0
      default:
        return null
    }
  }

  /** @returns the previous value and the new version. */
  private put(key: string, value: number, index: number): StoreOutput {
    const previous = this.state.registers.get(key)?.value ?? null
    this.state.registers.set(key, { value, version: index })
    return [previous, index]
  }

  /** @returns the previous value and the resulting version. */
  private compareAndSet(key: string, expected: number, value: number, index: number): StoreOutput {
    const register = this.state.registers.get(key) ?? { value: null, version: 0 }
    if (register.value !== expected) return [register.value, register.version]

    this.state.registers.set(key, { value, version: index })
    return [expected, index]
  }

  private add(key: string, by: number): number {
    const sum = (this.state.registers.get(key)?.value ?? 0) + by
    this.state.registers.set(key, { value: sum, version: 0 })
    return sum
  }

  private insert(key: string, value: number): number {
    const set = this.setOf(key)
    if (set.has(value)) return 0

    set.add(value)
    return 1
  }

  /** Acquires a lock. @returns the fencing token, or null when the lock is already held. */
  private lock(key: string, { index }: Commit<Change>): number | null {
    if (this.state.locks.has(key)) return null
    this.state.locks.set(key, index)
    return index
  }

  private unlock(key: string, token: number): number {
    if (this.state.locks.get(key) !== token) return 0
    this.state.locks.delete(key)
    return 1
  }

  private expire(commit: Commit<Expire>): void {
    const { key, version } = commit.operation
    if (commit.time < this.state.lastTime)
      this.report('state-machine-safety', `a timer was due at ${commit.time}, but logged time was ${this.state.lastTime} already`)
    this.state.lastTime = commit.time
    this.mix(version, commit.index, hashOf(commit.time))
    this.tell(commit.index, `${key} expires`)
    if (this.state.registers.get(key)?.version === version) this.state.registers.set(key, { value: null, version })
  }

  /** Subscribes a session to change events. @returns the number of events that the session was sent before. */
  private subscribe(session: ClientSession): number {
    this.state.subscribers.add(session.id)
    return this.state.told.get(session.id) ?? 0
  }

  private tell(index: number, what: string): void {
    for (const session of this.subscribers()) {
      const number = (this.state.told.get(session.id) ?? 0) + 1
      this.state.told.set(session.id, number)
      this.onTold(session.id, number, index)
      session.publish([number, index, what] satisfies StoreEvent)
      this.mix(session.id, index, number)
    }
  }

  private setOf(key: string): Set<number> {
    let set = this.state.sets.get(key)
    if (set === undefined) this.state.sets.set(key, (set = new Set()))
    return set
  }

  private queueOf(key: string): number[] {
    let queue = this.state.queues.get(key)
    if (queue === undefined) this.state.queues.set(key, (queue = []))
    return queue
  }

  private mix(a: number, b: number, c: number): void {
    this.state.hash = Math.imul(this.state.hash ^ a, 0x01000193)
    this.state.hash = Math.imul(this.state.hash ^ b, 0x85ebca6b)
    this.state.hash = Math.imul(this.state.hash ^ c, 0xc2b2ae35) ^ (this.state.hash >>> 15)
  }

  private subscribers(): ClientSession[] {
    return [...this.state.subscribers].flatMap((id) => this.executor!.context.sessions.get(id) ?? [])
  }
}

function hashOf(output: StoreOutput): number {
  if (output === null) return 7
  if (typeof output === 'number') return (Math.imul(output, 31) + Math.floor(output / 2 ** 32)) | 0
  return (Math.imul(hashOf(output[0]), 31) + hashOf(output[1])) | 0
}
