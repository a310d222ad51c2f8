import { decodeValue, DefinedStateMachine, type Draft, noTimeLimit, serializer } from '@copycat/defined-state'
import type { Commit, Executor } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import type { DefinedCode } from './defined-code.ts'
import type { UsedCall } from './definition.ts'
import { type DefinedCommand, type DefinedQuery, nameOf } from './operations.ts'

/**
 * A defined resource for `testStateMachine` and `StateMachineTester`, which have no leader. It runs each handler on a draft, as a
 * leader does, and then applies the changes, as every member does. Replicas never use it.
 */
export class TestedStateMachine extends DefinedStateMachine {
  readonly '~definition': DefinedCode
  private readonly onWrite: ((call: UsedCall) => void) | undefined
  /** What the handler that is running has called on other resources. */
  private calls: UsedCall[] = []

  constructor(code: DefinedCode, onWrite?: (call: UsedCall) => void) {
    super()
    this.onWrite = onWrite
    this['~definition'] = code
    this.apply(code.initial, 0)
    this.onDue = () => this.runDueTimers()
  }

  override configure(executor: Executor): void {
    super.configure(executor)
    const { commands, queries } = this['~definition'].operations
    for (const type of commands.values()) executor.register(type, this.command)
    for (const type of queries.values()) executor.register(type, this.query)
  }

  private command({ operation, timeOfDay, session }: Commit<DefinedCommand>): unknown {
    const draft = this.draft(timeOfDay, session.id)
    const result = draft.command(this['~definition'].callOf(nameOf(operation), operation, false))
    this.applyDraft(draft)

    if (typeof result === 'object') throw result
    return result === undefined ? undefined : decodeValue(result)
  }

  private query({ operation, timeOfDay, session }: Commit<DefinedQuery>): unknown {
    const call = this['~definition'].callOf(nameOf(operation), operation, true)
    const answer = this.draft(timeOfDay, session.id).query({ ...call, isRepeated: true })
    return answer === undefined ? undefined : decodeValue(answer)
  }

  private runDueTimers(): void {
    for (const timer of this.dueTimers()) {
      const draft = this.draft(this.executor.context.timeOfDay(), 0)
      const error = draft.timer(timer)
      this.applyDraft(draft)
      if (error !== undefined) throw error
    }
  }

  private draft(now: number, session: SessionId): Draft {
    const { isOverQuota } = this.executor
    this.calls = []
    return this['~definition'].draft({
      state: this,
      now,
      session,
      isOverQuota,
      maxBytes: Infinity,
      timeLimit: noTimeLimit,
      revision: Infinity,
      resources: {
        serializer,
        idAt: () => undefined,
        onCall: (path, method, args) => this.calls.push({ path, method, args: args.map(asItIsNow) }),
      },
    })
  }

  private applyDraft({ changes, externalWrites }: Draft): void {
    this.apply(changes, changes.writes.size === 0 ? this.stamp : this.stamp + 1)

    const calls = this.calls.splice(0)
    if (externalWrites.length > 0) for (const call of calls) this.onWrite?.(call)
  }
}

/** Copies the plain data of an argument, because the handler may go on to change them. */
function asItIsNow(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(asItIsNow)
  if (value instanceof Date) return new Date(value)
  // A `Buffer`'s own `slice` doesn't copy.
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value)
  if (value instanceof Set) return new Set(value.values().map(asItIsNow))
  if (value instanceof Map) return new Map(value.entries().map(([key, field]) => [key, asItIsNow(field)]))
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, asItIsNow(field)]))
}
