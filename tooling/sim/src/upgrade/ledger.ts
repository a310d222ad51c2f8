import { type CallOptions, Resource, type ResourceType } from '@copycat/core'
import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import { type Commit, type Executor, SnapshotParts, StateMachine, VersionedMap } from '@copycat/state-machine'

/** What a ledger holds. Each booking is worth one euro, so `total` must be `bookings` at revision 1, and in cents afterwards. */
export interface Balance {
  readonly revision: number
  readonly bookings: number
  readonly total: number
  /** Bookings whose note was kept. */
  readonly noted: number
}

class Book extends ScheduledCommand<Balance> {
  static readonly clientsMaySend = true
  static readonly operation = 'book'
  /** Milliseconds after which a timer books once more, or 0. */
  readonly again: number
  /** The new field of release 2. */
  readonly note: string

  constructor(again: number, note: string) {
    super()
    this.again = again
    this.note = note
  }
}

/** New in release 2, and kept back until the switch. */
class Audit extends Command<Balance> {
  static readonly operation = 'audit'
  static readonly since = 2
}

/** New in release 2, and usable as soon as all members have it. */
class Stamp extends Command<Balance> {
  static readonly operation = 'stamp'
}

class Look extends Query<Balance> {
  static readonly operation = 'look'
}

/** The code of release 1. It knows nothing of revisions. */
class FirstMachine extends StateMachine {
  protected readonly sums = new VersionedMap<number>()
  protected executor!: Executor

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Book, (commit) => this.book(commit))
    executor.register(Look, () => this.balance())
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts().snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.parts().install(chunks)
  }

  protected parts(): SnapshotParts {
    return new SnapshotParts(this.sums)
  }

  protected book({ operation }: Commit<Book>, amount: number = 1): Balance {
    raise(this.sums, 'bookings', 1)
    raise(this.sums, 'total', amount)
    if (operation.again > 0) this.executor.schedule(operation.again, new Book(0, ''))
    return this.balance()
  }

  protected balance(): Balance {
    return { revision: 1, bookings: this.sums.get('bookings') ?? 0, total: this.sums.get('total') ?? 0, noted: 0 }
  }
}

/** The code of release 2: a new field, new operations, a new part of the snapshot, and migrated data. */
class SecondMachine extends FirstMachine {
  private readonly notes = new VersionedMap<number>()

  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(Audit, () => this.mark())
    executor.register(Stamp, () => this.mark())
  }

  override onRevision(): void {
    this.sums.set('total', 100 * this.balance().total)
  }

  protected override parts(): SnapshotParts {
    return this.executor.revision < 2 ? super.parts() : new SnapshotParts(this.sums, this.notes)
  }

  protected override book(commit: Commit<Book>): Balance {
    if (commit.revision < 2) return super.book(commit)
    raise(this.notes, `note ${commit.operation.note}`, 1)
    return super.book(commit, 100)
  }

  protected override balance(): Balance {
    const noted = [...this.notes].reduce((sum, [, count]) => sum + count, 0)
    return { ...super.balance(), revision: this.executor.revision, noted }
  }

  private mark(): Balance {
    raise(this.sums, 'marks', 1)
    return this.balance()
  }
}

/** Release 1 with a change that nobody has given a revision: it counts urgent bookings. */
class CarelessMachine extends FirstMachine {
  protected override book(commit: Commit<Book>): Balance {
    if (commit.operation.note === 'urgent') raise(this.sums, 'urgent', 1)
    return super.book(commit)
  }
}

function raise(counts: VersionedMap<number>, key: string, by: number): void {
  counts.set(key, (counts.get(key) ?? 0) + by)
}

/** A resource that is made for tests of updates. Clients always have the newest code. */
export class Ledger extends Resource {
  static readonly type = 'ledger'

  static stateMachine(): StateMachine {
    return new FirstMachine()
  }

  book(note: string, again: number = 0, options?: CallOptions): Promise<Balance> {
    return this.submit(new Book(again, note), options)
  }

  audit(options?: CallOptions): Promise<Balance> {
    return this.submit(new Audit(), options)
  }

  stamp(options?: CallOptions): Promise<Balance> {
    return this.submit(new Stamp(), options)
  }

  look(options?: CallOptions): Promise<Balance> {
    return this.submit(new Look(), options)
  }
}

/** The type as the members of each release list it. */
export const ledgerReleases: Readonly<Record<1 | 2 | 'careless', ResourceType<Ledger>>> = {
  1: Ledger,
  2: Object.assign(class extends Ledger {}, { revision: 2, stateMachine: () => new SecondMachine() }),
  careless: Object.assign(class extends Ledger {}, { stateMachine: () => new CarelessMachine() }),
}

/** A type that only release 2 has. */
export const Journal: ResourceType<Ledger> = Object.assign(class extends Ledger {}, { type: 'journal' })
