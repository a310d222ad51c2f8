import { Command, type Operation, Query, ScheduledCommand } from '@copycat/protocol'
import {
  type ClientSession,
  type Commit,
  type CompactionMode,
  type Executor,
  StateMachine,
  VersionedMap,
} from '@copycat/state-machine'
import type { SeededRandom } from '@copycat/utils/testing'

/** Sets a value; it replaces what earlier commands did to the key. */
export class Write extends Command<number | undefined> {
  static readonly operation = 'write'
  readonly key: string
  readonly value: number
  readonly ttl: number
  readonly isEphemeral: boolean

  constructor(key: string, value: number, ttl: number, isEphemeral: boolean) {
    super()
    this.key = key
    this.value = value
    this.ttl = ttl
    this.isEphemeral = isEphemeral
  }

  static supersedes({ key }: Write): string {
    return key
  }
}

export class Erase extends ScheduledCommand<boolean> {
  static readonly clientsMaySend = true
  static readonly operation = 'erase'
  readonly key: string

  constructor(key: string) {
    super()
    this.key = key
  }

  static supersedes({ key }: Erase): string {
    return key
  }
}

/** Adds a note that goes when the next note of its session comes. */
export class Note extends Command<void> {
  static readonly operation = 'note'
  readonly text: string

  constructor(text: string) {
    super()
    this.text = text
  }
}

/** Counts from now on, each time that this many milliseconds have passed. */
export class Count extends Command<void> {
  static readonly operation = 'count'
  readonly interval: number

  constructor(interval: number) {
    super()
    this.interval = interval
  }
}

/** The timer of {@link Count}. */
class Beat extends ScheduledCommand<void> {
  static readonly operation = 'beat'
}

export class Everything extends Query<unknown> {
  static readonly operation = 'everything'
}

interface Value {
  readonly value: number
  readonly owner: number
}

/** A state machine that is compacted by entries, in all the ways to give them up. */
export class EntryRegisters extends StateMachine {
  override readonly compaction: CompactionMode = 'entries'
  protected readonly state: {
    values: VersionedMap<Value>
    notes: Map<ClientSession, Commit<Note>>
    expiries: Map<string, { cancel(): void }>
    beats: number
  } = {
    values: new VersionedMap(),
    notes: new Map<ClientSession, Commit<Note>>(),
    expiries: new Map<string, { cancel(): void }>(),
    beats: 0,
  }
  private executor!: Executor

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Write, this.write)
    executor.register(Erase, (commit) => {
      const { key } = commit.operation

      // Of a timer's commit, this has no effect.
      commit.clean()
      this.stopExpiry(key)
      this.tell(`${key} is erased`)
      return this.state.values.delete(key)
    })

    executor.register(Note, (commit) => {
      this.state.notes.get(commit.session)?.clean()
      this.state.notes.set(commit.session, commit)
    })
    executor.register(Count, ({ operation: { interval } }) => void executor.schedule({ delay: interval, interval }, new Beat()))
    executor.register(Beat, () => void (this.state.beats += 1))
    executor.register(Everything, () => [
      this.state.beats,
      [...this.state.values],
      // The order of a Map depends on entries that were cleaned.
      Array.from(this.state.notes, ([session, { operation, index }]) => `${session.id} ${operation.text} ${index}`).sort(),
    ])
  }

  protected write({ operation: { key, value, ttl, isEphemeral }, session }: Commit<Write>): number | undefined {
    this.stopExpiry(key)
    if (ttl > 0) this.state.expiries.set(key, this.executor.schedule(ttl, new Erase(key)))
    this.tell(`${key} is ${value}`)
    return this.state.values.set(key, { value, owner: isEphemeral ? session.id : 0 })?.value
  }

  override onClose(session: ClientSession): void {
    this.state.notes.get(session)?.clean()
    this.state.notes.delete(session)

    for (const [key, { owner }] of [...this.state.values]) {
      if (owner !== session.id) continue

      this.stopExpiry(key)
      this.state.values.delete(key)
      this.executor.supersede(key)
    }
  }

  private stopExpiry(key: string): void {
    this.state.expiries.get(key)?.cancel()
    this.state.expiries.delete(key)
  }

  private tell(text: string): void {
    for (const session of this.executor.context.sessions.values()) session.publish(text)
  }
}

export const entryProbes: readonly Query<unknown>[] = [new Everything()]

export function randomEntry(random: SeededRandom): Operation<unknown> {
  const key = random.pick(['a', 'b', 'c'])
  const choice = random.integer(10)
  if (choice < 2) return new Erase(key)
  if (choice < 4) return new Note(random.pick(['x', 'y']))
  if (random.chance(0.03)) return new Count(100 + random.integer(500))

  return new Write(key, random.integer(3), random.chance(0.3) ? 1 + random.integer(500) : 0, random.chance(0.3))
}
