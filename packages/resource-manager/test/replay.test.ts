import { inTransaction, Resource, type TransactionParts } from '@copycat/core'
import { Command, ScheduledCommand } from '@copycat/protocol'
import { defaultLimits, encodeConfiguration } from '@copycat/replicated-state'
import { describeReplay, range } from '@copycat/resource-manager/test/replay'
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

// The sizes grow by one byte, so one event and one result meet their quotas exactly.
describeReplay(url, 'exact-quota-limits', [Notebook], (log) => {
  const notebook = log.create(Notebook)
  const settings = {
    leases: false,
    limits: defaultLimits,
    limitedClients: [['limited', { maxUnacknowledgedBytes: 1_001 }]] as const,
  }
  log.append('configuration', encodeConfiguration({ servers: [server], settings }))
  const session = log.register(undefined, 'limited')

  log.acknowledgesResults = false
  for (const bytes of range(502)) {
    log.trySend(notebook, new Flood(1, bytes), session)
    log.acknowledge(session)

    log.trySend(notebook, new Put('a', new Uint8Array(bytes)), session)
    log.trySend(notebook, new Put('a', 1), session)
    log.acknowledge(session)
  }
})
