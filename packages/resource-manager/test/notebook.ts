import { Resource } from '@copycat/core'
import { Query, ScheduledCommand } from '@copycat/protocol'
import {
  type ClientSession,
  type Commit,
  type Executor,
  type Position,
  SnapshotList,
  type Snapshottable,
  StateMachine,
  VersionedMap,
} from '@copycat/state-machine'

/** Writes a line, at once or after `delay` milliseconds. Fails after it has written `fail`. */
export class Write extends ScheduledCommand<number> {
  static readonly clientsMaySend = true
  static readonly operation = 'write'
  readonly line: string
  readonly delay: number

  constructor(line: string, delay: number = 0) {
    super()
    this.line = line
    this.delay = delay
  }
}

export class Read extends Query<readonly string[]> {
  static readonly operation = 'read'
}

/** Tells every session what happens, in the order in which it happens. */
class NotebookStateMachine extends StateMachine implements Snapshottable {
  protected executor: Executor | undefined
  private lines: string[] = []
  private readonly list = new SnapshotList<string>(
    () => [...this.lines],
    (lines) => {
      this.lines = [...lines]
    },
  )

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Write, this.write)
    executor.register(Read, () => this.lines)
  }

  override onClose({ id }: ClientSession, { index }: Position): void {
    this.note(`${id} left at ${index}`)
  }

  override onDelete(): void {
    this.note('deleted')
  }

  snapshot(): Iterable<Uint8Array> {
    return this.list.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.list.install(chunks)
  }

  protected note(line: string): number {
    const count = this.lines.push(line)
    for (const session of this.executor!.context.sessions.values()) session.publish([line, count])
    return count
  }

  private write({ operation: { line, delay }, session }: Commit<Write>): number {
    if (delay > 0) return this.executor!.schedule(delay, new Write(`${line} of ${session.id}`)).due

    const count = this.note(line)
    if (line === 'fail') throw new Error('a line that fails')

    return count
  }
}

export class Notebook extends Resource {
  static readonly type: string = 'notebook'

  static stateMachine(): StateMachine {
    return new NotebookStateMachine()
  }
}

/** Also notes who comes. */
class GuestBookStateMachine extends NotebookStateMachine {
  override onRegister({ id }: ClientSession): void {
    this.note(`${id} came`)
  }
}

export class GuestBook extends Notebook {
  static override readonly type = 'guest-book'

  static override stateMachine(): StateMachine {
    return new GuestBookStateMachine()
  }
}

/** Has a field `state` in place of code for snapshots. Sessions own their last lines, which go with them. */
class DiaryStateMachine extends StateMachine {
  private executor: Executor | undefined
  private readonly state = { lines: [] as string[], last: new Map<number, { readonly line: string; readonly index: number }>() }

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Write, ({ operation: { line, delay }, session, index }: Commit<Write>) => {
      if (delay > 0) {
        executor.cancelAll()
        executor.schedule({ delay, interval: 3 * delay }, new Write(line))
        return delay
      }

      for (const id of this.state.last.keys()) executor.context.sessions.get(id)?.publish(line)
      if (session.isOpen) this.state.last.set(session.id, { line, index })
      if (line === 'fail') executor.cancelAll()
      return this.state.lines.push(line)
    })
    executor.register(Read, () => [
      ...this.state.lines,
      ...Array.from(this.state.last, ([id, { line, index }]) => `${id} ${line} ${index}`),
    ])
  }

  override onClose(session: ClientSession): void {
    this.state.last.delete(session.id)
  }

  override isHeld(): boolean {
    return this.executor!.context.sessions.size > 2
  }
}

export class Diary extends Notebook {
  static override readonly type = 'diary'

  static override stateMachine(): StateMachine {
    return new DiaryStateMachine()
  }
}

/** Counts lines. It has no hooks. */
class TallyStateMachine extends StateMachine implements Snapshottable {
  private readonly counts = new VersionedMap<number>()

  configure(executor: Executor): void {
    executor.register(Write, ({ operation: { line } }) => {
      this.counts.set(line, (this.counts.get(line) ?? 0) + 1)
      return this.counts.get(line)!
    })
    executor.register(Read, () => Array.from(this.counts, ([line, count]) => `${line}: ${count}`))
  }

  snapshot(): Iterable<Uint8Array> {
    return this.counts.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.counts.install(chunks)
  }
}

export class Tally extends Notebook {
  static override readonly type = 'tally'

  static override stateMachine(): StateMachine {
    return new TallyStateMachine()
  }
}
