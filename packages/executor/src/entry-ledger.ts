import type { ClientSession, Commit, DatedPosition, EntryKey } from '@copycat/state-machine'
import type { LogIndex } from '@copycat/utils'

/** The commit of a command, a query or a timer. */
export class LoggedCommit<O> implements Commit<O> {
  readonly index: LogIndex
  readonly time: number
  readonly timeOfDay: number
  readonly session: ClientSession
  readonly operation: O
  readonly revision: number
  /** A `#private` field, so that the ledger does not count as memory of a machine that stores the commit. */
  readonly #ledger: EntryLedger
  #isReleased = false
  #isReleasable = true

  constructor({ index, time, timeOfDay }: DatedPosition, session: ClientSession, operation: O, ledger: EntryLedger) {
    this.index = index
    this.time = time
    this.timeOfDay = timeOfDay
    this.session = session
    this.operation = operation
    this.revision = ledger.revision
    this.#ledger = ledger
  }

  /** False when the entry was cleaned already, and after {@link keepEntry}. */
  get isReleasable(): boolean {
    return this.#isReleasable
  }

  clean(): void {
    this.endHandle()
    this.markCleaned()
  }

  release(): void {
    this.endHandle()
  }

  /** Cleans the entry, if that is still possible. */
  markCleaned(): void {
    if (!this.#isReleasable) return
    this.#isReleasable = false
    this.#ledger.onReleasable(this)
  }

  /** Prevents the entry from being cleaned. */
  keepEntry(): void {
    this.#isReleasable = false
  }

  private endHandle(): void {
    this.#ledger.checkRelease()
    if (this.#isReleased) this.#ledger.onReleasedTwice(this.index)
    this.#isReleased = true
  }
}

/** What an {@link EntryLedger} calls. */
export interface LedgerEvents {
  /** @throws {TypeError} where a state machine may not clean entries. */
  checkRelease(): void
  /** An entry was cleaned, and the handler that did so has ended. */
  onReleased(index: LogIndex): void
  /** A commit was cleaned or released a second time. What this throws reaches the handler. */
  onReleasedTwice(index: LogIndex): void
}

/** Tracks the log entries that a state machine has cleaned (marked as obsolete), and the latest entry per `supersedes` key. */
export class EntryLedger {
  /** How many times a handler cleaned or released the same commit twice. */
  releasedTwiceCount = 0
  /** The state machine's current code revision. Each new commit gets it as `commit.revision`. */
  revision = 1
  private readonly events: LedgerEvents
  private readonly latest = new Map<EntryKey, LoggedCommit<unknown>>()
  /** The commits that the running handler has cleaned. */
  private given: LoggedCommit<unknown>[] = []

  constructor(events: LedgerEvents) {
    this.events = events
  }

  checkRelease(): void {
    this.events.checkRelease()
  }

  onReleasedTwice(index: LogIndex): void {
    this.releasedTwiceCount += 1
    this.events.onReleasedTwice(index)
  }

  onReleasable(commit: LoggedCommit<unknown>): void {
    this.given.push(commit)
  }

  /** Records a successful command whose `supersedes` key is `key`, and cleans the previous entry with that key. */
  onApplied(commit: LoggedCommit<unknown>, key: EntryKey): void {
    this.supersede(key)
    if (commit.isReleasable) this.latest.set(key, commit)
  }

  /** The handler of a command threw. Its changes stay, so its entry stays too, even if the handler cleaned it before. */
  onFailed(commit: LoggedCommit<unknown>): void {
    commit.keepEntry()
    this.given = this.given.filter((each) => each !== commit)
  }

  supersede(key: EntryKey): void {
    const previous = this.latest.get(key)
    if (previous === undefined) return

    this.latest.delete(key)
    previous.markCleaned()
  }

  /** Reports the entries that the handler has cleaned, once it has returned. */
  settle(): void {
    if (this.given.length === 0) return

    const { given } = this
    this.given = []
    for (const { index } of given) this.events.onReleased(index)
  }

  /** Forgets all entries, because a snapshot has replaced them. */
  clear(): void {
    this.latest.clear()
    this.given = []
  }
}
