import { Resource } from '@copycat/core'
import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import { type Executor, StateMachine, VersionedMap } from '@copycat/state-machine'

/** Stores a note on a page. */
export class Write extends ScheduledCommand {
  static readonly clientsMaySend = true
  static readonly operation = 'write'
  readonly page: number
  readonly note: unknown

  constructor(page: number, note: unknown) {
    super()
    this.page = page
    this.note = note
  }
}

/** Counts the notes by going through all of them. */
export class Count extends Query<number> {
  static readonly operation = 'count'
}

/** As {@link Count}, on every server: a few bytes in the log that take long to apply. */
export class Recount extends Command<number> {
  static readonly operation = 'recount'
}

/** Sets 200 timers. All that are set within five seconds are due together. */
export class Remind extends Command {
  static readonly operation = 'remind'
}

class NotebookMachine extends StateMachine {
  readonly state = { pages: new VersionedMap<unknown>(), latest: undefined as unknown }

  configure(executor: Executor): void {
    executor.register(Write, ({ operation: { page, note } }) => {
      this.state.pages.set(String(page), note)
      this.state.latest = note
    })
    executor.register(Count, () => [...this.state.pages].length)
    executor.register(Recount, () => [...this.state.pages].length)
    executor.register(Remind, ({ time }) => {
      for (let page = 0; page < 200; page++) executor.schedule(5_000 - (time % 5_000), new Write(page, time))
    })
  }
}

/** A custom resource as a hurried application writes it: no codecs, no indexes and no limits. */
export class Notebook extends Resource {
  static readonly type = 'notebook'

  static stateMachine(): StateMachine {
    return new NotebookMachine()
  }

  send(operation: Command<unknown> | Query<unknown>): Promise<unknown> {
    return this.submit(operation)
  }
}
