// @module-tag lengthy
import { inTransaction, Resource, type TransactionParts } from '@copycat/core'
import { Command, ScheduledCommand } from '@copycat/protocol'
import { defaultLimits, encodeConfiguration } from '@copycat/replicated-state'
import { describeReplay, range, type Recorder } from '@copycat/resource-manager/test/replay'
import { type ClientSession, type Commit, type Executor, StateMachine, VersionedMap } from '@copycat/state-machine'
import { commandRecord } from './support/checked-in-log.ts'

// These classes stand for those of an application. Recordings depend on them, so they must not change either.

const { url } = import.meta

class Put extends ScheduledCommand<unknown> {
  static readonly operation = 'put'
  static readonly clientsMaySend = true
  readonly key: string
  readonly value: unknown

  constructor(key: string, value: unknown) {
    super()
    this.key = key
    this.value = value
  }
}

class SetTimer extends Command {
  static readonly operation = 'setTimer'
  readonly mode: 'once' | 'date' | 'repeating' | 'none'
  readonly delay: number

  constructor(mode: SetTimer['mode'], delay: number) {
    super()
    this.mode = mode
    this.delay = delay
  }
}

class Flood extends Command {
  static readonly operation = 'flood'
  readonly count: number
  readonly bytes: number

  constructor(count: number, bytes: number) {
    super()
    this.count = count
    this.bytes = bytes
  }
}

class NotebookMachine extends StateMachine {
  readonly state = { latest: null as unknown, calls: [] as string[], notes: new VersionedMap<{ value: unknown }>() }

  configure(executor: Executor): void {
    executor.register(Put, this.put, {
      check({ operation: { key } }) {
        if (key === '') throw new RangeError('the key is empty')
        return key
      },
    })

    executor.register(SetTimer, ({ operation: { mode, delay }, timeOfDay }) => {
      const put = new Put(mode, delay)
      if (mode === 'once') executor.schedule(delay, put)
      if (mode === 'date') executor.scheduleAt(timeOfDay + delay, put)
      if (mode === 'repeating') executor.schedule({ delay, interval: 250.5 }, put)
      if (mode === 'none') executor.cancelAll()
    })

    executor.register(Flood, ({ operation: { count, bytes }, session }) => {
      for (let round = 0; round < count; round++) session.publish(new Uint8Array(bytes))
    })
  }

  override onRegister({ id }: ClientSession): void {
    this.note(`register ${id}`)
  }

  override onUnregister({ id }: ClientSession): void {
    this.note(`unregister ${id}`)
  }

  override onExpire({ id }: ClientSession): void {
    this.note(`expire ${id}`)
  }

  override onClose({ id }: ClientSession): void {
    this.note(`close ${id}`)
  }

  private put({ operation: { key, value }, index, time, timeOfDay, session }: Commit<Put>): unknown {
    this.note(`put ${key} ${index} ${time} ${timeOfDay} ${session.id}`)
    this.state.latest = value
    session.publish(key)

    const known = this.state.notes.get(key)
    if (known === undefined) this.state.notes.set(key, { value })
    else known.value = value

    if (key === 'rejected') throw new RangeError('the changes so far remain')
    return value
  }

  private note(call: string): void {
    this.state.calls = [...this.state.calls.slice(-8), call]
  }
}

/** Its snapshots consist of the entries that it has not cleaned. */
class JournalMachine extends StateMachine {
  override readonly compaction = 'entries'
  readonly state = new Map<string, Commit<Put>>()

  configure(executor: Executor): void {
    executor.register(Put, (commit) => {
      this.state.get(commit.operation.key)?.clean()
      this.state.set(commit.operation.key, commit)
      commit.session.publish(commit.operation.key)
    })
  }

  override onClose({ id }: ClientSession): void {
    for (const [key, commit] of this.state) {
      if (key !== 'ephemeral' || commit.session.id !== id) continue

      commit.clean()
      this.state.delete(key)
    }
  }
}

/** Publishes the steps of work that its events have left, which shows exactly what they cost. */
class MeterMachine extends StateMachine {
  readonly state = {}

  configure(executor: Executor): void {
    executor.register(Flood, ({ operation: { count, bytes }, session }) => {
      for (let round = 0; round < count; round++) session.publish(new Uint8Array(bytes))

      let steps = 0
      while (executor.consumeStep()) steps += 1
      session.publish(steps)
    })
  }
}

/** Changes stored values in place, which the map has to write back. */
class RosterMachine extends StateMachine {
  readonly state = { rooms: new VersionedMap<Set<unknown>>() }

  configure(executor: Executor): void {
    executor.register(Put, ({ operation: { key, value } }) => {
      const { rooms } = this.state
      if (!rooms.has(key)) rooms.set(key, new Set())
      rooms.get(key)!.add(value)

      if (value === 'delete') rooms.delete(key)
      if (value === 'replace') rooms.set(key, new Set())
      if (value === 'throw') throw new RangeError('the changes so far remain')
    })
  }
}

class Roster extends Resource {
  static readonly type = 'roster'
  static readonly stateMachine = (): StateMachine => new RosterMachine()
}

class Meter extends Resource {
  static readonly type = 'meter'
  static readonly stateMachine = (): StateMachine => new MeterMachine()
}

class Notebook extends Resource {
  static readonly type = 'notebook'
  static readonly stateMachine = (): StateMachine => new NotebookMachine();

  [inTransaction](parts: TransactionParts): TransactionParts {
    return parts
  }
}

class Journal extends Resource {
  static readonly type = 'journal'
  static readonly stateMachine = (): StateMachine => new JournalMachine()
}

class RevisedNotebookMachine extends NotebookMachine {
  override onRevision(revision: number): void {
    this.state.calls = [...this.state.calls, `revision ${revision}`]
  }
}

class RevisedNotebook extends Resource {
  static readonly type = 'notebook'
  static readonly revision = 3
  static readonly stateMachine = (): StateMachine => new RevisedNotebookMachine()
}

class RevisedJournal extends Journal {
  static readonly revision = 3
}

const server = { id: 1, incarnation: 'first', host: 'host', port: 1, role: 'voter' } as const

const values = [
  [null, undefined, true, false, 0.1, 2 ** 40, Number.NaN, 2n ** 60n + 2n ** 40n],
  { date: new Date(1), map: new Map([['é😀', new Set([2, 1])]]) },
  'long '.repeat(300),
  Uint8Array.from(range(600)),
  range(300),
  range(40).reduce<unknown>((inner, depth) => ({ depth, inner }), null),
]

describeReplay(url, 'state-field', [Notebook], (log) =>
  log.sendRandomly(Notebook, 400, () => [
    new Put(log.random.pick(['a', 'b', 'rejected']), log.random.pick(values)),
    new SetTimer(log.random.pick(['once', 'date', 'repeating', 'none']), log.random.pick([-5, 0, 0.4, 10.2, 100, 1_000])),
  ]),
)

describeReplay(url, 'live-entries', [Journal], (log) =>
  log.sendRandomly(Journal, 200, () => [new Put(log.random.pick(['a', 'b', 'ephemeral']), log.random.pick(values))]),
)

describeReplay(url, 'sessions', [Notebook], (log) => {
  const notebook = log.create(Notebook)
  const origin = { account: 'shop', name: 'web', address: 'host' }
  const registration = { kind: 'register', client: new Uint8Array(16), timeout: 1_000, replaces: 0, origin } as const

  // The cluster forgets why the oldest of these have ended.
  for (let round = 0; round < 1_030; round++) log.endSession(log.register(), 'closed')

  log.logSession(registration)
  const session = log.index
  log.logSession(registration)
  log.send(notebook, new Put('a', 1), session)

  // A repeated command, one that skips a number, and an expiry that a command has overtaken all have no effect.
  for (const sequence of [1, 3]) log.append('commands', commandRecord(session, sequence, new Uint8Array()))
  log.logSession({ kind: 'expire', session, lastRenewal: session })

  log.logSession({ ...registration, client: new Uint8Array(16).fill(1), replaces: session })
  log.append('commands', commandRecord(session, 2, new Uint8Array()))
  log.acknowledge(session)

  log.logSession({ kind: 'end', session: log.register() })
  log.endSession(log.register(), 'expired')
})

describeReplay(url, 'lost-events', [Notebook], (log) => {
  const notebook = log.create(Notebook)

  for (const count of [16_383, 1, 1]) log.send(notebook, new Flood(count, 0))
  for (let round = 0; round < 9; round++) log.send(notebook, new Flood(1, 1_000_000))

  log.acknowledge(log.session)
})

describeReplay(url, 'paths', [Notebook, Journal], async (log) => {
  const copycat = log.connect()
  const deleted = log.create(Notebook)
  log.send(deleted, new SetTimer('once', 100))

  await copycat.delete(`/${deleted}`)
  await copycat.delete(`/${deleted}`)
  await copycat.create(`/${deleted}`, Journal)
  await Promise.allSettled([copycat.create(`/${deleted}`, Notebook)])
  await copycat.create('/'.padEnd(1_024, 'é'), Notebook)

  log.trySend(deleted, new Put('a', 1))
  log.trySend(log.create(Journal), new Flood(1, 1))
  log.advance(100)
})

describeReplay(url, 'client-quotas', [Notebook], (log) => {
  const { random } = log
  const notebook = log.create(Notebook)
  const settings = {
    leases: false,
    limits: { ...defaultLimits, maxSessions: 40, maxEventsPerSession: 12, maxUnacknowledgedBytes: 60_000 },
    limitedClients: [['limited', { maxSessions: 2, maxUnacknowledgedBytes: 9_001 }]] as const,
  }
  log.append('configuration', encodeConfiguration({ servers: [server], settings }))

  const accounts = ['limited', 'a', 'b', 'c', 'd']
  const sessions = [...accounts, 'a'].map((account) => log.register(undefined, account))
  for (const account of accounts) for (let round = 0; round < 20; round++) log.register(undefined, account)

  log.acknowledgesResults = false
  for (let round = 0; round < 400; round++) {
    const command = random.pick([
      new Put('a', 'v'.repeat(random.integer(400))),
      new Flood(random.integer(6), random.integer(400)),
    ])
    log.trySend(notebook, command, random.pick(sessions))
  }
})

describeReplay(url, 'transactions', [Notebook], async (log) => {
  const copycat = log.connect()
  const notebook = await copycat.create('/notebook', Notebook)
  const keysByOutcome = {
    applied: ['a', 'b'],
    failedCheck: ['a', ''],
    sameSubject: ['a', 'a'],
    threwAfterCheck: ['a', 'rejected', 'b'],
  }

  for (const [outcome, keys] of Object.entries(keysByOutcome)) {
    const committing = copycat.transaction((t) => {
      for (const key of keys) t.on(notebook).write(new Put(key, outcome))
    })
    await Promise.allSettled([committing])
  }
})

describeReplay(url, 'event-costs', [Meter], (log) => {
  const meter = log.create(Meter)
  const around2KiB = range(24).map((offset) => 2_026 + offset)

  for (const count of range(6)) log.send(meter, new Flood(count, 0))
  for (const bytes of [700, 1_100, ...around2KiB, 3_500, 4_100, 70_001]) log.send(meter, new Flood(1, bytes))

  log.acknowledge(log.session)
})

function registerLimitedClient(log: Recorder): number {
  const settings = {
    leases: false,
    limits: defaultLimits,
    limitedClients: [['limited', { maxUnacknowledgedBytes: 1_001 }]] as const,
  }
  log.append('configuration', encodeConfiguration({ servers: [server], settings }))

  return log.register(undefined, 'limited')
}

// The sizes grow by one byte, so one event meets the quota exactly.
describeReplay(url, 'exact-event-quota', [Notebook], (log) => {
  const notebook = log.create(Notebook)
  const session = registerLimitedClient(log)

  for (const bytes of range(302)) {
    log.send(notebook, new Flood(1, bytes), session)
    log.acknowledge(session)
  }
})

// A command, a timer or the end of a session brings a resource up to date, and an idle one misses a revision.
function upgradeTwice(log: Recorder): void {
  const busy = [log.create(RevisedNotebook), log.create(RevisedJournal)]
  const idle = [log.create(RevisedNotebook), log.create(RevisedJournal)]
  const guest = log.register()
  log.send(log.create(RevisedNotebook), new SetTimer('repeating', 7))
  log.send(log.create(RevisedNotebook), new Put('a', 1), guest)
  for (const resource of [...busy, ...idle]) log.send(resource, new Put('a', 1))

  for (const revision of [2, 3]) {
    log.activate(revision)
    log.tick(251)
    for (const resource of busy) log.send(resource, new Put(String(revision), 1))
    log.takeSnapshot()
  }

  log.endSession(guest)
  for (const resource of idle) log.send(resource, new Put('b', 3))
}

describeReplay(url, 'upgrades', [RevisedNotebook, RevisedJournal], upgradeTwice, 1)

describeReplay(url, 'timer-ties', [Notebook], (log) => {
  const notebooks = [log.create(Notebook), log.create(Notebook)]

  for (const delay of [Number.NaN, 2 ** 53, 3, 2.5, 2.1, 1, 0]) {
    for (const mode of ['date', 'once', 'repeating'] as const)
      for (const notebook of notebooks) log.trySend(notebook, new SetTimer(mode, delay))
  }

  for (const pause of [1, 1, 1, 248, 1, 1, 1, 777]) {
    log.tick(pause)
    log.takeSnapshot()
  }
})

describeReplay(url, 'late-session-records', [Notebook], (log) => {
  const notebook = log.create(Notebook)
  const session = log.register()
  log.acknowledgesResults = false
  for (const value of range(40)) log.send(notebook, new Put(String(value), value), session)

  // Acknowledgements may be partial, repeated, out of order, or ahead of the session.
  for (const count of [1, 7, 7, 3, 39, 40, 41]) {
    log.logSession({ kind: 'keepAlive', session, acknowledgedSequence: count, eventIndex: session + count })
    log.append('commands', commandRecord(session, 7, new Uint8Array()))
    log.takeSnapshot()
  }

  // The expiry names exactly the last renewal, so the other records find no session.
  log.acknowledge(session)
  log.endSession(session)
  for (const kind of ['disconnect', 'reconnect', 'unregister', 'end'] as const) log.logSession({ kind, session })
  log.endSession(session)
})

describeReplay(url, 'lost-batches', [Notebook], (log) => {
  const notebook = log.create(Notebook)
  const settings = { leases: false, limits: { ...defaultLimits, maxEventsPerSession: 5 } }
  log.append('configuration', encodeConfiguration({ servers: [server], settings }))

  for (const count of [5, 6, 7, 2, 3, 1, 13]) {
    log.send(notebook, new Flood(count, 1))
    log.takeSnapshot()
  }
})

describeReplay(url, 'write-backs', [Roster], (log) => {
  const puts = ['guest', 'delete', 'replace', 'throw'].map((value) => new Put('a', value))
  return log.sendAllPairs(Roster, puts)
})

// One of these results fills the quota exactly, which decides whether the next command is accepted.
describeReplay(url, 'result-limits', [Notebook], (log) => {
  const notebook = log.create(Notebook)
  const session = registerLimitedClient(log)

  log.acknowledgesResults = false
  for (const bytes of range(502)) {
    log.trySend(notebook, new Put(`first ${bytes}`, new Uint8Array(bytes)), session)
    log.trySend(notebook, new Put(`second ${bytes}`, 1), session)
    log.acknowledge(session)
  }
})
