import { HeapBuffer } from '@copycat/buffer'
import { ResourceClient, type ResourceType } from '@copycat/core'
import { ManagerTag, writeOperationHeader } from '@copycat/core/internal'
import { opaqueBytes } from '@copycat/kit'
import {
  type Command,
  decodeResult,
  type EncodedResult,
  type Operation,
  operationTypeOf,
  type Query,
  type ResultOf,
  writeOperation,
} from '@copycat/protocol'
import type { BlockKind } from '@copycat/raft-types'
import {
  defaultLimits,
  encodeClockChange,
  encodeControlRecord,
  encodeSessionRecord,
  type SessionRecord,
} from '@copycat/replicated-state'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { hashFormat, type SessionEnd, type StateMachineRuntime } from '@copycat/state-machine/runtime'
import { assert, CopycatError, type LogIndex, type SessionId } from '@copycat/utils'
import { SeededRandom } from '@copycat/utils/testing'
import { commandRecord, type StoredEntry } from './checked-in-log.ts'
import { type Observation, ObservedMember } from './observed-member.ts'

/** A log, with everything that the code which wrote it made of each entry. */
export interface Recording {
  readonly hashFormat: number
  readonly entries: StoredEntry[]
  readonly observations: Observation[]
  /** By the index of their last entry. */
  readonly snapshots: Record<LogIndex, string[]>
}

const serializer = new Serializer()

/**
 * Acts as the leader of a cluster, and keeps its log. A scenario either sends operations, which can reach limits that our clients
 * stay away from, or uses the API through {@link connect}.
 */
export class Recorder extends StateMachineCluster {
  readonly recording: Recording = { hashFormat, entries: [], observations: [], snapshots: {} }
  readonly random: SeededRandom = SeededRandom.of(1)
  /** The session that sends operations, unless a call names another. */
  readonly session: SessionId
  /** Whether a command acknowledges the earlier results of its session. */
  acknowledgesResults = true
  /** Milliseconds between the commands of {@link sendRandomly}. Round ones make commands coincide with deadlines. */
  pauses: number[] = [0, 0, 10, 50]
  private lastCommand: Uint8Array = new Uint8Array()
  private readonly member: ObservedMember
  private readonly receivers = new Map<SessionId, (event: Uint8Array) => void>()
  private readonly leaderView = { timeOfDay: () => this.timeOfDay, maxEntrySize: defaultLimits.maxEntrySize }

  constructor(types: readonly ResourceType[], firstRevision: number = Infinity) {
    super(new ResourceManager([]))
    this.member = new ObservedMember(types)

    this.activate(firstRevision)
    this.setTimeOfDay(Date.UTC(2026, 0, 1))
    this.session = this.register()
  }

  override get runtime(): StateMachineRuntime {
    return this.member.manager
  }

  override get timeOfDay(): number {
    return this.time + this.member.state.clockOffset.millis
  }

  /** Opens a client with a session of its own. The client's timeouts never fire. */
  connect(): ResourceClient {
    return new ResourceClient(new StateMachineClient(this), serializer)
  }

  override register(receive: (event: Uint8Array) => void = () => {}, account: string = ''): SessionId {
    const client = Buffer.from(String(this.index).padStart(16))
    this.logSession({ kind: 'register', client, timeout: 5_000, replaces: 0, origin: { account, name: '', address: '' } })

    this.receivers.set(this.index, receive)
    return this.index
  }

  override endSession(session: SessionId, end: SessionEnd = 'expired'): void {
    this.logSession(end === 'closed' ? { kind: 'unregister', session } : { kind: 'expire', session, lastRenewal: this.index })
  }

  /** Acknowledges all results and events of a session. */
  acknowledge(session: SessionId): void {
    this.logSession({ kind: 'keepAlive', session, acknowledgedSequence: this.index, eventIndex: this.index })
  }

  logSession(record: SessionRecord): void {
    this.append('session', encodeSessionRecord(record))
  }

  /** Creates a resource at the path `/ID`, and returns that id. */
  create({ type }: ResourceType): LogIndex {
    const id = this.index + 1
    const out = HeapBuffer.allocate().writeUint8(ManagerTag.create).writeString(`/${id}`).writeString(type)
    this.command(out.flip().readBytes(out.remaining), this.session)
    return id
  }

  /** @throws the error of the command. */
  send<C extends Command<unknown>>(resource: LogIndex, command: C, session: SessionId = this.session): ResultOf<C> {
    return decode(command, this.command(encode(ManagerTag.command, resource, command), session))
  }

  /** Sends a command that may be rejected. */
  trySend(resource: LogIndex, command: Command<unknown>, session: SessionId = this.session): void {
    try {
      this.send(resource, command, session)
    } catch (error) {
      if (!CopycatError.is(error)) throw error
    }
  }

  ask<Q extends Query<unknown>>(resource: LogIndex, query: Q): ResultOf<Q> {
    return decode(query, this.query(encode(ManagerTag.query, resource, query), this.session))
  }

  override command(bytes: Uint8Array, session: SessionId): EncodedResult {
    const { lastSequence } = this.member.state.sessions.live(session)
    const sequence = lastSequence + 1
    const acknowledged = this.acknowledgesResults ? lastSequence : undefined
    this.lastCommand = this.prepare(bytes, session, sequence)
    this.append('commands', commandRecord(session, sequence, this.lastCommand, acknowledged))

    const result = this.member.lastResultOf(session)
    if (!CopycatError.is(result)) return result

    // This keeps the error's message, which may be reworded, out of snapshots.
    this.acknowledge(session)
    throw result
  }

  /** Logs the last command again for another session, as a leader would that had prepared it from an outdated state. */
  repeatLastCommand(): void {
    const session = this.register()
    this.append('commands', commandRecord(session, 1, this.lastCommand))
    this.acknowledge(session)
  }

  override activate(revision: number): void {
    this.active = this.capabilitiesAt(revision)
    this.append('control', encodeControlRecord({ kind: 'capabilities', active: this.active }))
  }

  /** Logs a single tick, so timers may still be overdue afterwards. */
  tick(milliseconds: number): void {
    this.time += milliseconds
    this.append('tick', new Uint8Array())

    for (const { bytes } of this.runtime.preparer!.dueTimers(this.leaderView)) this.append('commands', commandRecord(0, 0, bytes))
  }

  /** Logs ticks until all timers have fired, including those that continue the work of others a millisecond later. */
  override advance(milliseconds: number): void {
    this.tick(milliseconds)
    while (this.runtime.nextDue <= this.time + 1) this.tick(1)
  }

  override setTimeOfDay(timeOfDay: number): void {
    this.append('tick', encodeClockChange({ from: this.timeOfDay - this.time, to: timeOfDay - this.time }))
  }

  override switchOffFor(millis: number): void {
    this.setTimeOfDay(this.timeOfDay + millis)
    this.append('control', encodeControlRecord({ kind: 'downtime', millis }))
  }

  /** Tells the handlers of all resources that they are over quota, or no longer. No command is kept out of the log for it. */
  setOverQuota(isMemoryFull: boolean): void {
    const alarms = { isMemoryFull, isDiskFull: false, resources: new Set<number>() }
    this.append('control', encodeControlRecord({ kind: 'alarms', alarms }))
  }

  takeSnapshot(): void {
    this.append('control', encodeControlRecord({ kind: 'stateHash', format: hashFormat, hashes: [this.member.state.hash()] }))
    this.recording.snapshots[this.index] = this.member.takeSnapshot()
  }

  /** Sends random commands to a new resource and then deletes it. Meanwhile clients come and go, and clocks and alarms change. */
  async sendRandomly(type: ResourceType, count: number, choices: (resource: LogIndex) => Command<unknown>[]): Promise<void> {
    const { random } = this
    const resource = this.create(type)
    const sessions = [this.register(), this.register(), this.register()]

    for (let sent = 1; sent <= count; sent++) {
      if (random.chance(0.15)) this.disturb(sessions)

      this.time += random.pick(this.pauses)
      this.trySend(resource, random.pick(choices(resource)), random.pick(sessions))

      if (sent % 100 === 0) this.takeSnapshot()
    }

    this.setOverQuota(false)
    await this.connect().delete(`/${resource}`, { force: true })
    for (const session of sessions) this.endSession(session)
  }

  /** Sends each ordered pair of commands to a new resource. A random log leaves the initial state at once, and rarely returns. */
  async sendAllPairs(type: ResourceType, commands: readonly Command<unknown>[]): Promise<void> {
    const copycat = this.connect()

    for (const first of commands) {
      for (const second of commands) {
        const resource = this.create(type)
        this.trySend(resource, first)
        this.time += 3
        this.trySend(resource, second)
        this.takeSnapshot()

        await copycat.delete(`/${resource}`, { force: true })
        this.acknowledge(this.session)
      }
    }
  }

  append(kind: BlockKind, body: Uint8Array): void {
    const entry: StoredEntry = `${kind} ${this.time} ${Buffer.from(body).toString('base64')}`
    this.recording.entries.push(entry)
    this.recording.observations.push(this.member.apply(entry))
    this.index += 1

    for (const { session, event } of this.member.manager.events) this.receivers.get(session)?.(event)
  }

  /** Replaces the command of a defined resource with the outcome of its handler. */
  private prepare(bytes: Uint8Array, session: SessionId, sequence: number): Uint8Array {
    if (this.runtime.admit(bytes, 0, bytes.length) !== 'prepare') return bytes

    const prepared = this.runtime.preparer!.prepare(bytes, 0, bytes.length, { session, sequence }, this.leaderView)
    assert(prepared !== 'wait', 'nothing waits where no entry is in flight')
    return prepared.bytes
  }

  private disturb(sessions: SessionId[]): void {
    const { random } = this
    const session = random.pick(sessions)
    const replaceSession = (): void => {
      this.endSession(session, random.pick(['closed', 'expired']))
      sessions[sessions.indexOf(session)] = this.register()
    }

    const disturbance = random.pick([
      replaceSession,
      () => this.acknowledge(session),
      () => this.tick(random.pick([100, 300, 2_000])),
      () => this.logSession({ kind: random.pick(['disconnect', 'reconnect', 'reconnect'] as const), session }),
      () => this.setTimeOfDay(this.timeOfDay + random.pick([-8_000, -3_000, 1_000, 90_000])),
      () => this.setOverQuota(random.chance(0.25)),
    ])
    disturbance()
  }
}

export function encode(
  tag: Parameters<typeof writeOperationHeader>[1],
  resource: LogIndex,
  operation: Operation<unknown>,
): Uint8Array {
  const out = HeapBuffer.allocate()
  writeOperationHeader(out, tag, resource)
  writeOperation(operation, out, serializer)
  return out.flip().readBytes(out.remaining)
}

function decode<O extends Operation<unknown>>(operation: O, result: EncodedResult): ResultOf<O> {
  return decodeResult(operationTypeOf(operation), result === undefined ? undefined : opaqueBytes(result), serializer)
}
