import { type BufferOutput, HeapBuffer } from '@copycat/buffer'
import { Resource, type ResourceType } from '@copycat/core'
import { ManagerTag, writeOperationHeader, writeTransaction } from '@copycat/core/internal'
import {
  decodeValue,
  DefinedStateMachine,
  type DefinitionCode,
  type Draft,
  type DraftOrigin,
  encodeTimer,
  encodeValue,
  timerKey,
  versionKey,
} from '@copycat/defined-state'
import { ApplicationError, type EncodedResult, Query } from '@copycat/protocol'
import { opaqueText } from '@copycat/protocol/codecs'
import { cannotFail, type Executor, StateMachine } from '@copycat/state-machine'
import { type LeaderView, type PreparedCommand, VoidEntryError } from '@copycat/state-machine/runtime'
import { assert, type CopycatError } from '@copycat/utils'
import { ResourceManager } from '../src/index.ts'

/**
 * The handlers of an account, written against the contract that `defineResource` implements. `add` changes the balance, `work`
 * takes so many milliseconds and adds 1, and `bonus` adds 10 after so many milliseconds.
 */
function draftOf({ state, timeLimit }: DraftOrigin, work: (millis: number) => void): Draft {
  const writes = new Map<string, string | null>()
  const balance = (): string => writes.get('balance') ?? state.get('balance')!
  const add = (amount: number): string | CopycatError => {
    const sum = Number(decodeValue(balance())) + amount
    if (sum < 0) return new ApplicationError('overdrawn', { code: 'OVERDRAWN' })

    writes.set('balance', encodeValue(sum))
    return balance()
  }

  return {
    changes: { writes, events: [] },
    externalWrites: [],
    postpone: () => undefined,
    markFields: () => undefined,
    steps: 1,
    awaitsMigration: false,
    query: balance,
    command({ name, input }) {
      if (name === 'add') return add(Number(input))
      if (name === 'bonus') return void writes.set(timerKey('bonus', ''), encodeTimer({ millis: Number(input) }))

      try {
        timeLimit.run('the command work', () => work(Number(input)))
        return add(1)
      } catch (error) {
        return error as CopycatError
      }
    },
    timer({ key }) {
      writes.set(key, null)
      return void add(10)
    },
  }
}

function accountType(version: number, work: (millis: number) => void): ResourceType {
  return class Account extends Resource {
    static readonly type = 'account'
    static readonly stateMachine = (): StateMachine => new DefinedStateMachine()
    static readonly '~definition': DefinitionCode = {
      version,
      initial: {
        writes: new Map([
          [versionKey, encodeValue(version)],
          ['balance', encodeValue(0)],
        ]),
        events: [],
      },
      usedPaths: [],
      has: () => true,
      isAllowedOverQuota: (name) => name === 'add',
      callOf: (name, fields) => ({ name, input: (fields as { input: unknown }).input }),
      draft: (origin) => draftOf(origin, work),
    }
  }
}

class Balance extends Query<number> {
  static readonly operation = 'balance'
}

class VaultMachine extends StateMachine {
  readonly state = { balance: 0 }

  configure(executor: Executor): void {
    executor.register(Balance, () => this.state.balance, cannotFail)
  }
}

/** A resource that is a class, so that the leader cannot foresee its answers. */
class Vault extends Resource {
  static readonly type = 'vault'
  static readonly stateMachine = (): StateMachine => new VaultMachine()
}

export function encode(write: (out: BufferOutput) => unknown): Uint8Array {
  const out = HeapBuffer.allocate()
  write(out)
  return out.flip().readBytes(out.remaining)
}

function operation(tag: number, id: number, name: string, fields: object): Uint8Array {
  return encode((out) => {
    writeOperationHeader(out, tag, id)
    out.writeString(name).writeLatin1(encodeValue(fields))
  })
}

export const command = (id: number, name: string, input: number = 0): Uint8Array =>
  operation(ManagerTag.command, id, name, { input })
export const query = (id: number, name: string = 'balance'): Uint8Array => operation(ManagerTag.query, id, name, {})
export const creation = (path: string, type: string = 'account'): Uint8Array =>
  encode((out) => out.writeUint8(ManagerTag.create).writeString(path).writeString(type))
export const deletion = (path: string): Uint8Array => encode((out) => out.writeUint8(ManagerTag.delete).writeString(path))

/** @param balances the conditions, by the ids of their resources. */
export function transaction(balances: Record<number, number>, ...commands: Uint8Array[]): Uint8Array {
  const conditions = Object.entries(balances).map(([id, balance]) => ({
    query: opaqueText(query(Number(id))),
    comparison: 'equals' as const,
    expected: encodeValue(balance),
  }))
  const writers = commands.map((bytes) => (out: BufferOutput) => out.writeBytes(bytes))
  return encode((out) => writeTransaction(out, ManagerTag.transaction, conditions, writers))
}

const session = 1
const decoded = (result: EncodedResult): unknown => (result === undefined ? undefined : decodeValue(opaqueText(result)))

/** Stands in for the server of a resource manager. Unlike a `StateMachineCluster`, it can have several entries in flight. */
export class Member implements LeaderView {
  readonly manager: ResourceManager
  readonly log: Uint8Array[] = []
  readonly warnings: string[] = []
  maxEntrySize = 1_024
  index = 1
  time = 1_000_000
  private sequence = 0
  private readonly inFlight: { readonly bytes: Uint8Array; readonly settle?: () => void }[] = []

  /** @param version of its definition of accounts, or 0 if it has none. */
  constructor(version: number = 1) {
    this.manager = new ResourceManager(version === 0 ? [Vault] : [Vault, accountType(version, (millis) => (this.time += millis))])
    this.manager.attach({
      publish() {},
      warn: (message) => void this.warnings.push(message),
      handlerClock: { electionTimeout: 100, monotonic: () => this.time },
    })
    this.manager.sessionRegistered(session, this)
  }

  timeOfDay(): number {
    return this.time
  }

  /** Logs a command without applying it. @returns false if it has to wait. */
  propose(bytes: Uint8Array, sequence: number = ++this.sequence): boolean {
    const admission = this.manager.admit(bytes, 0, bytes.length)
    if (typeof admission === 'object') throw admission

    if (admission === 'prepare') {
      const prepared = this.manager.preparer.prepare(bytes, 0, bytes.length, { session, sequence }, this)
      if (prepared === 'wait') return false
      this.keep(prepared)
    } else this.inFlight.push({ bytes })

    return true
  }

  proposeTimers(): void {
    this.manager.advance(this.time, this.index)
    for (const prepared of this.manager.preparer.dueTimers(this)) this.keep(prepared)
  }

  /** Applies the entries in flight. */
  commit(count: number = Infinity): unknown[] {
    return this.inFlight.splice(0, count).map(({ bytes, settle }) => {
      const result = this.apply(bytes)
      settle?.()
      return result
    })
  }

  /** @returns the result of a handler, the code of an error, or `'void'`. */
  apply(bytes: Uint8Array): unknown {
    this.log.push(bytes)
    this.index += 1

    try {
      const result = this.manager.command(bytes, 0, bytes.length, this, session)
      return bytes[0] === ManagerTag.outcome ? decoded(result) : undefined
    } catch (error) {
      return error instanceof VoidEntryError ? 'void' : ((error as CopycatError).code ?? error)
    }
  }

  run(...commands: Uint8Array[]): unknown[] {
    for (const bytes of commands) assert(this.propose(bytes), 'the command has to wait')
    return this.commit()
  }

  /** @returns the id of the new resource. */
  create(path: string, type?: string): number {
    this.run(creation(path, type))
    return this.index
  }

  balanceOf(id: number): unknown {
    const bytes = query(id)
    return decoded(this.manager.query(bytes, 0, bytes.length, this, session))
  }

  private keep(prepared: PreparedCommand): void {
    this.inFlight.push({ bytes: new Uint8Array(prepared.bytes), settle: prepared.keep() })
  }
}

/** A leader with the empty accounts `/a` and `/b`, and an empty vault. */
export function openBank(version?: number): { leader: Member; a: number; b: number; vault: number } {
  const leader = new Member(version)
  return { leader, a: leader.create('/a'), b: leader.create('/b'), vault: leader.create('/vault', 'vault') }
}
