import { type ClientSession, Command, type Commit, type Executor, Query, ScheduledCommand, StateMachine } from '@copycat/raft'

// #region operations
// #region command
/** Reserves a seat. Returns false if it is already taken. */
export class Reserve extends Command<boolean> {
  static readonly operation = 'reserve'
  readonly seat: string

  constructor(seat: string) {
    super()
    this.seat = seat
  }
}
// #endregion command

/** Lists the seats that are taken. */
export class Taken extends Query<string[]> {
  static readonly operation = 'taken'
}
// #endregion operations

// #region machine
/** Releases a seat when its reservation expires. Only timers can run this command. */
class Release extends ScheduledCommand {
  static readonly operation = 'release'
  readonly seat: string
  readonly session: number

  constructor(seat: string, session: number) {
    super()
    this.seat = seat
    this.session = session
  }
}

export class Seats extends StateMachine {
  /** Maps each reserved seat to the id of the session that holds it. */
  private readonly state = new Map<string, number>()
  private executor!: Executor

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Reserve, this.reserve)
    executor.register(Release, this.release)
    executor.register(Taken, () => [...this.state.keys()])
  }

  private reserve({ operation: { seat }, session }: Commit<Reserve>): boolean {
    if (typeof seat !== 'string') throw new TypeError('seat must be a string')
    if (this.state.has(seat)) return false

    this.executor.schedule(10_000, new Release(seat, session.id))
    this.state.set(seat, session.id)
    return true
  }

  private release({ operation: { seat, session } }: Commit<Release>): void {
    // By now, the session may have closed and another session may have reserved the seat.
    if (this.state.get(seat) !== session) return
    this.state.delete(seat)
    this.executor.context.sessions.get(session)?.publish({ released: seat })
  }

  /** Frees the seats of a session that was closed or has expired. */
  override onClose({ id }: ClientSession): void {
    for (const [seat, session] of this.state) if (session === id) this.state.delete(seat)
  }
}
// #endregion machine
