import { ScheduledCommand } from '@copycat/protocol'
import {
  type ClientSession,
  type Commit,
  type Executor,
  type Snapshottable,
  StateMachine,
  VersionedMap,
} from '@copycat/state-machine'

/** Puts a line on a page and returns the one that was there; fails on the page `torn`. */
export class Write extends ScheduledCommand<string | undefined> {
  static readonly clientsMaySend = true
  static readonly operation = 'write'
  readonly page: string
  readonly line: string

  constructor(page: string, line: string) {
    super()
    this.page = page
    this.line = line
  }
}

/** A state machine with everything that a snapshot must hold: state, results, errors, and events to all sessions. */
export class Diary extends StateMachine implements Snapshottable {
  readonly pages: VersionedMap<string> = new VersionedMap()
  private executor!: Executor

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Write, ({ operation, time }: Commit<Write>) => this.write(operation, time))
  }

  override onClose(session: ClientSession): void {
    this.write(new Write('closed', String(session.id)), 0)
  }

  snapshot(): Iterable<Uint8Array> {
    return this.pages.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.pages.install(chunks)
  }

  private write({ page, line }: Write, time: number): string | undefined {
    const before = this.pages.set(page, `${line} at ${time}`)
    for (const session of this.executor.context.sessions.values()) session.publish(`${page}: ${line}`)
    if (page === 'torn') throw new Error(`the page had ${before ?? 'nothing'}`)

    return before
  }
}
