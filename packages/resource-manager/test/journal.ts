import { HeapBuffer } from '@copycat/buffer'
import type { ResourceType } from '@copycat/core'
import { ManagerTag, writeOperationHeader } from '@copycat/core/internal'
import type { EncodedResult, Operation } from '@copycat/protocol'
import { writeOperation } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import type { SessionEnd } from '@copycat/state-machine/runtime'
import { CopycatError, type LogIndex, type SessionId } from '@copycat/utils'
import { ResourceManager } from '../src/index.ts'

const serializer = new Serializer()

/** A replica of the state, and what it did with the last entry. */
interface Member {
  readonly manager: ResourceManager
  /** Whether all its idle resources fall asleep after each entry. */
  readonly isSleepy: boolean
  readonly output: string[]
}

/**
 * Applies each entry to several resource managers that must not differ in anything that can be seen: results, events, errors and
 * the time of the next timer.
 */
export class Journal {
  index: LogIndex = 0
  time = 1_000_000
  /** The open sessions. */
  readonly sessions: SessionId[] = []
  private readonly types: readonly ResourceType[]
  private readonly members: Member[] = []

  /** @param hasSleeper whether a second member lets all idle resources fall asleep after each entry. */
  constructor(types: readonly ResourceType[], hasSleeper: boolean = true) {
    this.types = types
    this.join(this.member())
    if (hasSleeper) this.join(this.member(true))
  }

  /** The manager that has applied every entry. */
  get first(): ResourceManager {
    return this.members[0]!.manager
  }

  register(): SessionId {
    this.apply((manager) => void manager.sessionRegistered(this.index, this))
    this.sessions.push(this.index)
    return this.index
  }

  end(session: SessionId, end: SessionEnd): void {
    this.sessions.splice(this.sessions.indexOf(session), 1)
    this.apply((manager) => void manager.sessionEnded(session, end, this))
  }

  /** @returns the index of the entry, which is the id of the resource if there was none at this path. */
  create(path: string, { type }: ResourceType): LogIndex {
    this.send((out) => out.writeUint8(ManagerTag.create).writeString(path).writeString(type), 0)
    return this.index
  }

  delete(path: string): void {
    this.send((out) => out.writeUint8(ManagerTag.delete).writeString(path).writeUint8(1), 0)
  }

  command(resource: LogIndex, operation: Operation<unknown>, session: SessionId): void {
    this.send((out) => writeTo(out, ManagerTag.command, resource, operation), session)
  }

  /** Asks all members the same. @returns the answer. */
  query(resource: LogIndex, operation: Operation<unknown>): string {
    const bytes = encode((out) => writeTo(out, ManagerTag.query, resource, operation))
    const [answer, ...others] = this.members.map(({ manager }) =>
      outcome(() => manager.query(bytes, 0, bytes.length, this, this.sessions[0] ?? 0)),
    )
    for (const other of others) if (other !== answer) throw new Error(`one member answers ${other}, the first ${answer}`)
    return answer!
  }

  advance(milliseconds: number): void {
    this.time += milliseconds
    this.apply(() => undefined)
  }

  /** The sessions and chunks as they are now; the chunks are made when they are taken. */
  snapshot(): { readonly sessions: readonly SessionId[]; readonly chunks: IterableIterator<Uint8Array> } {
    return { sessions: [...this.sessions], chunks: this.first.snapshot() }
  }

  /** A manager with the state of a snapshot. @param manager an older one, whose state is replaced. @default a new one */
  restore(sessions: readonly SessionId[], chunks: Iterable<Uint8Array>, member: Member = this.member()): Member {
    member.manager.restoreSessions(sessions)
    member.manager.install(chunks)
    return member
  }

  member(isSleepy: boolean = false): Member {
    const output: string[] = []
    const logger = {
      debug: nothing,
      info: nothing,
      warn: nothing,
      error: (_: string, error: unknown) => output.push(text(error)),
    }

    const manager = new ResourceManager(this.types, { logger })
    manager.attach({ publish: (session, event) => output.push(`to ${session}: ${hex(event)}`) })
    return { manager, isSleepy, output }
  }

  /** From now on, this member must do what the first one does. */
  join(member: Member): void {
    this.members.push(member)
  }

  private send(write: (out: HeapBuffer) => unknown, session: SessionId): void {
    const bytes = encode(write)
    this.apply((manager) => outcome(() => manager.command(bytes, 0, bytes.length, this, session)))
  }

  private apply(entry: (manager: ResourceManager) => string | undefined): void {
    this.index += 1
    let expected: string | undefined
    for (const { manager, isSleepy, output } of this.members) {
      output.length = 0
      manager.advance(this.time, this.index)
      output.push(`result: ${entry(manager)}`, `next timer: ${manager.nextDue}`, `hash: ${manager.stateHash()}`)
      output.push(`for people: ${JSON.stringify(manager.listResources({ prefix: '', after: '', limit: 5 }))}`)

      // A resource falls asleep when two snapshots find that it is not used.
      if (isSleepy) for (let times = 0; times < 2; times++) Array.from(manager.snapshot())
      const actual = output.join('\n')
      expected ??= actual
      if (actual !== expected) throw new Error(`entry ${this.index}: one member did\n${actual}\nthe first did\n${expected}`)
    }
  }
}

const nothing = (): void => {}

function writeTo(out: HeapBuffer, tag: number, resource: LogIndex, operation: Operation<unknown>): void {
  writeOperationHeader(out, tag, resource)
  writeOperation(operation, out, serializer)
}

function encode(write: (out: HeapBuffer) => unknown): Uint8Array {
  const out = HeapBuffer.allocate()
  write(out)
  return out.flip().readBytes(out.remaining)
}

function outcome(run: () => EncodedResult): string {
  try {
    return hex(run())
  } catch (error) {
    return text(error)
  }
}

function text(error: unknown): string {
  return CopycatError.is(error) ? `${error.code} ${error.message}` : String(error)
}

function hex(bytes: EncodedResult): string {
  return bytes === undefined ? 'nothing' : Buffer.from(bytes as string, 'latin1').toString('hex')
}
