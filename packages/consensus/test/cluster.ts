import { assert, type LogIndex, type MemberId, type Term } from '@copycat/utils'
import type { Configuration, HardState, LoggedConfiguration } from '@copycat/raft-types'
import { RaftCore } from '../src/index.ts'
import type { Effect, Input } from '../src/index.ts'
import type { BlockRange, RaftMessage } from '../src/messages.ts'
import type { PersistEffect, ReceiveSnapshotEffect, SendEffect, SendSnapshotEffect } from '../src/effects.ts'
import { configurationOf, incarnationOf, memberOf, without } from './configuration-of.ts'
import { Disk, type Entry, type PendingWrite, type Snapshot, snapshotSize } from './disk.ts'

/** A message with the entries, or the snapshot, of which the driver would have put in the bytes. */
export interface Envelope {
  readonly from: MemberId
  readonly to: MemberId
  readonly message: RaftMessage
  readonly entries: readonly Entry[]
  readonly snapshot?: Snapshot | undefined
}

/** What came with the message of the step. */
interface Incoming extends Pick<Envelope, 'entries' | 'snapshot'> {
  readonly first: LogIndex
}

export interface ClusterOptions {
  readonly voters: readonly MemberId[]
  readonly learners?: readonly MemberId[]
  /** Members that the bootstrap configuration does not list. */
  readonly joiners?: readonly MemberId[]
  /** The others have bootstrapped the cluster without this member, and meet it later: {@link Server.meetJoiningMember}. */
  readonly joining?: MemberId | undefined
  /** Completes each persist within the step that asked for it. */
  readonly isDiskInstant?: boolean
  /** Tells the core at once that a replicate effect was carried out. */
  readonly random?: () => number
  readonly maxInFlight?: number
  /** Entries per message: the harness counts an entry as one byte. */
  readonly maxAppendBytes?: number
  readonly electionTimeout?: number
  readonly heartbeatInterval?: number
  /** Logs and terms to start from, per member. */
  readonly initial?: Readonly<Record<MemberId, { readonly terms: readonly Term[]; readonly hardState: HardState }>>
  readonly isRestart?: boolean
  readonly trace?: (line: string) => void
}

/** One server: a core, its disk, and the driver's duties in the order that `effects.ts` gives. */
export class Server {
  readonly id: MemberId
  readonly cluster: Cluster
  core: RaftCore
  disk: Disk
  /** All entries since the first, also those that are gone: see `Disk`. */
  log: Entry[] = []
  logStart: LogIndex = 0
  /** A chunk that is to be stored, of this snapshot. */
  arriving: { readonly effect: ReceiveSnapshotEffect; readonly snapshot: Snapshot } | undefined
  writes: PendingWrite[] = []
  waiting: SendEffect[] = []
  isUp = true
  /** Survives a crash, as the driver stores it. */
  hasMetJoiningMember = false
  /** All effects of this run, for looking back. */
  history: Effect[] = []
  readReady = 0
  /** Snapshots of other servers that were installed here. */
  installs = 0
  /** Each rise of the commit index since the start, with the configuration by which it came. */
  commits: { readonly through: LogIndex; readonly configuration: Configuration }[] = []
  /** Applied entries, from index 1. */
  applied: Entry[] = []
  #proposals = 0

  constructor(cluster: Cluster, id: MemberId, disk: Disk) {
    this.cluster = cluster
    this.id = id
    this.disk = disk
    this.core = this.#start(cluster.options.isRestart ?? false)
  }

  #start(isRestart: boolean): RaftCore {
    const { options } = this.cluster
    this.disk.recover()
    this.log = [...this.disk.log]
    this.logStart = this.disk.logStart
    this.applied = [...(this.disk.newest?.entries ?? [])]

    const termRuns: { firstIndex: LogIndex; term: Term }[] = []
    this.log.slice(this.logStart).forEach((entry, position) => {
      if (termRuns.at(-1)?.term !== entry.term) termRuns.push({ firstIndex: this.logStart + position + 1, term: entry.term })
    })

    return new RaftCore({
      id: this.id,
      incarnation: incarnationOf(this.id),
      configurations: this.#configurations(),
      hardState: this.disk.hardState,
      logStart: { index: this.logStart, term: this.log[this.logStart - 1]?.term ?? 0 },
      snapshotIndex: this.applied.length,
      termRuns,
      lastIndex: this.log.length,
      electionTimeout: options.electionTimeout ?? 500,
      heartbeatInterval: options.heartbeatInterval ?? 100,
      leaseTimeout: options.electionTimeout ?? 500,
      maxClockDriftRatio: 0.1,
      isRestart,
      acknowledged: this.disk.acknowledged,
      now: this.cluster.now,
      random: options.random ?? (() => 0.5),
      maxInFlight: options.maxInFlight ?? 4,
      maxInFlightBytes: 4_000,
      maxAppendBytes: options.maxAppendBytes ?? 1_000,
      ...(options.trace === undefined ? {} : { trace: options.trace }),
    })
  }

  /** The bootstrap configuration, that of the snapshot, and those that the log holds. */
  #configurations(): LoggedConfiguration[] {
    const found: LoggedConfiguration[] = [{ index: 0, configuration: this.#bootstrap }]
    const { newest } = this.disk
    if (newest !== undefined && newest.configuration.index > 0) found.push(newest.configuration)
    this.log.slice(this.applied.length).forEach(({ configuration }, position) => {
      if (configuration !== undefined) found.push({ index: this.applied.length + position + 1, configuration })
    })

    return found
  }

  get #bootstrap(): Configuration {
    const { voters, learners, joining } = this.cluster.options
    const bootstrap = configurationOf(voters, learners)
    const isPartlyMet = joining !== undefined && joining !== this.id && !this.hasMetJoiningMember
    return isPartlyMet ? without(joining, bootstrap) : bootstrap
  }

  step(input: Input): Effect[] {
    assert(this.isUp, 'a crashed server takes no step')

    const { configuration, commitIndex } = this.core
    const effects = this.core.step(input, this.cluster.now)

    if (this.core.commitIndex > commitIndex) this.commits.push({ through: this.core.commitIndex, configuration })
    this.history.push(...effects)
    this.#perform(effects)
    this.cluster.afterStep?.(this)
    return effects
  }

  tick(): Effect[] {
    return this.step({ type: 'tick' })
  }

  /** Meets the member that was not there at the bootstrap. */
  meetJoiningMember(): void {
    const { joining } = this.cluster.options
    if (joining === undefined || joining === this.id) return

    this.hasMetJoiningMember = true
    const incarnation = incarnationOf(joining)
    this.step({ type: 'met', members: [{ id: joining, incarnation }] })
    this.step({ type: 'connected', server: incarnation })
  }

  /** Proposes the current configuration with leases switched on or off. */
  setLeaseReads(leases: boolean): Effect[] {
    return this.step({ type: 'configure', settings: { leases } })
  }

  /** Begins to change the members to these voters and learners. */
  changeMembers(voters: readonly MemberId[], learners: readonly MemberId[] = []): Effect[] {
    return this.step({ type: 'configure', servers: configurationOf(voters, learners).servers })
  }

  propose(count: number = 1): Effect[] {
    const first = this.core.lastIndex + 1
    for (let offset = 0; offset < count; offset++) {
      this.log[first - 1 + offset] = {
        term: this.core.currentTerm,
        value: `${this.id}.${this.core.currentTerm}.${this.#proposals++}`,
      }
    }

    return this.step({ type: 'propose', kind: 'commands', count })
  }

  /** Makes the oldest `count` writes durable. */
  flush(count: number = Infinity): void {
    for (let done = 0; done < count && this.writes.length > 0; done++) {
      const write = this.writes.shift()!
      this.disk.write(write)
      if ('compact' in write) continue

      const { effect } = write
      const ready = this.waiting.filter((send) => send.after! <= effect.id)
      this.waiting = this.waiting.filter((send) => send.after! > effect.id)
      for (const send of ready) this.cluster.post(this, memberOf(send.to), send.message, [])
      this.step({ type: 'persisted', id: effect.id, epoch: effect.epoch })
    }
  }

  /** Takes a snapshot of what is applied; it is durable at once. */
  takeSnapshot(): void {
    const index = this.applied.length
    if (index === (this.disk.newest?.index ?? 0)) return

    const position = this.applied.findLastIndex(({ configuration }) => configuration !== undefined)
    const configuration = { index: position + 1, configuration: this.applied[position]?.configuration ?? this.#bootstrap }
    const entries = [...this.applied]
    this.disk.snapshots.push({ index, term: entries.at(-1)!.term, entries, configuration, size: snapshotSize(index) })
  }

  /** Removes entries up to `through` from the log, as far as the newest snapshot stands for them. */
  compact(through: LogIndex = Infinity): void {
    const last = Math.min(through, this.disk.newest?.index ?? 0)
    if (last <= this.logStart) return

    this.logStart = last
    this.writes.push({ compact: last })
    this.step({ type: 'compacted', through: last })
  }

  /** Stores the chunk that has arrived. When the snapshot is whole, its state takes the place of an older one. */
  store(): void {
    const { arriving, disk } = this
    this.arriving = undefined
    if (arriving === undefined) return

    const { snapshot, effect } = arriving
    const { from, request } = effect
    const { index, term, size, configuration } = snapshot
    const before = disk.received?.lastIndex === index ? disk.received.size : 0
    const after = request.offset === before ? before + 1 : before
    disk.received = { lastIndex: index, size: after }

    if (after === size && index > this.core.lastApplied) {
      disk.snapshots.push(snapshot)
      this.applied = [...snapshot.entries]
      this.installs++
      this.step({ type: 'snapshotInstalled', position: { index, term }, configuration })
    }

    this.step({ type: 'snapshotReceived', from, request, offset: after })
  }

  crash(): void {
    this.isUp = false
    this.disk.acknowledged = this.core.acknowledged
    this.arriving = undefined
    this.writes = []
    this.waiting = []
  }

  /** @param disk takes the place of its own. */
  restart(disk: Disk = this.disk): void {
    this.disk = disk
    this.isUp = true
    this.readReady = 0
    this.history = []
    this.commits = []
    this.core = this.#start(true)
  }

  receive(envelope: Envelope): Effect[] {
    const { message, entries, snapshot } = envelope
    const first = message.type === 'AppendEntriesRequest' ? message.prevLogIndex + 1 : 0
    this.cluster.incoming = first > 0 || snapshot !== undefined ? { first, entries, snapshot } : undefined
    return this.step({ type: 'message', from: incarnationOf(envelope.from), message })
  }

  #perform(effects: readonly Effect[]): void {
    const incoming = this.cluster.incoming
    this.cluster.incoming = undefined
    for (const effect of effects) if (effect.type === 'persist') this.#write(effect, incoming)
    for (const effect of effects) {
      if (effect.type === 'send') {
        if (effect.after === undefined) this.cluster.post(this, memberOf(effect.to), effect.message, [])
        else this.waiting.push(effect)
      }
    }

    for (const effect of effects) {
      if (effect.type === 'replicate') this.#fill(effect)
      else if (effect.type === 'sendSnapshot') this.#sendSnapshot(effect)
    }

    for (const effect of effects) {
      if (effect.type === 'apply') this.#apply(effect.through)
      else if (effect.type === 'readReady') this.readReady = effect.through
      else if (effect.type === 'receiveSnapshot') this.arriving = { effect, snapshot: incoming!.snapshot! }
    }
    if (!(this.cluster.options.isDiskInstant ?? true)) return

    this.flush()
    this.store()
  }

  #write(effect: PersistEffect, incoming: Incoming | undefined): void {
    if (effect.truncateFrom !== undefined) this.log.length = effect.truncateFrom - 1
    if (effect.resetTo !== undefined) {
      this.log = [...this.applied]
      this.logStart = effect.resetTo.index
    }

    const entries: Entry[] = []
    for (const block of effect.blocks) {
      for (let index = block.firstIndex; index < block.firstIndex + block.count; index++) {
        const { kind, term, configuration } = block
        if (kind === 'noop' && this.core.role === 'leader') this.log[index - 1] = { term, value: `noop ${term}` }
        else if (configuration !== undefined && incoming === undefined)
          this.log[index - 1] = { term, value: `configuration ${term}.${index}`, configuration }
        else if (incoming !== undefined) this.log[index - 1] = incoming.entries[index - incoming.first]!

        const entry = this.log[index - 1]!
        assert(entry.term === block.term, 'a block has the term of its entries')

        entries.push(entry)
      }
    }

    this.writes.push({ effect, entries })
  }

  /** One chunk of the snapshot that the core asks for, or of the newest one. */
  #sendSnapshot(effect: SendSnapshotEffect): void {
    const asked = this.disk.snapshots.find(({ index }) => index === effect.lastIndex)
    const snapshot = asked ?? this.disk.newest

    assert(snapshot !== undefined, 'a snapshot stands for what is gone')

    const { index: lastIndex, term: lastTerm, size } = snapshot
    const offset = asked === undefined ? 0 : effect.offset
    const { term, round } = effect
    const message = { type: 'InstallSnapshotRequest', term, lastIndex, lastTerm, size, offset, round } as const
    this.cluster.post(this, memberOf(effect.to), message, [], snapshot)
    this.step({ type: 'snapshotSent', to: effect.to, snapshot: { index: lastIndex, term: lastTerm, size } })
  }

  #fill(effect: Extract<Effect, { type: 'replicate' }>): void {
    assert(effect.fromIndex > this.logStart, 'entries that are gone are not sent')

    const through = Math.min(effect.fromIndex + effect.maxBytes - 1, this.core.lastIndex)
    const entries = this.log.slice(effect.fromIndex - 1, through)
    this.cluster.post(
      this,
      memberOf(effect.to),
      {
        type: 'AppendEntriesRequest',
        term: effect.term,
        prevLogIndex: effect.fromIndex - 1,
        prevLogTerm: effect.prevLogTerm,
        blocks: blocksOf(entries, effect.fromIndex),
        commitIndex: effect.commitIndex,
        round: effect.round,
        respond: true,
      },
      entries,
    )
    this.step({ type: 'sent', to: effect.to, through, bytes: 1 })
  }

  #apply(through: LogIndex): void {
    // A step within the step that asked for it may have gone further.
    if (through <= this.applied.length) return
    while (this.applied.length < through) {
      this.applied.push(this.log[this.applied.length]!)
    }

    this.step({ type: 'applied', index: through })
  }
}

/** Several cores, one message queue, one clock; everything is delivered by hand, or by a seed. */
export class Cluster {
  readonly options: ClusterOptions
  readonly servers: ReadonlyMap<MemberId, Server>
  now = 0
  queue: Envelope[] = []
  /** One-way links that lose everything. */
  readonly cuts: Set<string> = new Set()
  incoming: Incoming | undefined
  afterStep: ((server: Server) => void) | undefined
  onPost: ((server: Server, message: RaftMessage) => void) | undefined

  constructor(options: ClusterOptions) {
    this.options = options
    const ids = [...options.voters, ...(options.learners ?? []), ...(options.joiners ?? [])]
    this.servers = new Map(
      ids.map((id) => {
        const initial = options.initial?.[id]
        const terms = initial?.terms ?? []
        const log = terms.map((term, position) => ({ term, value: `old ${term}.${position + 1}` }))
        const hardState = initial?.hardState ?? { currentTerm: terms.at(-1) ?? 0, votedFor: undefined }
        return [id, new Server(this, id, new Disk(hardState, log))]
      }),
    )
  }

  server(id: MemberId): Server {
    return this.servers.get(id)!
  }

  get leaders(): Server[] {
    return [...this.servers.values()].filter((server) => server.isUp && server.core.role === 'leader')
  }

  /** There are new streams between this server and all others that run, in both directions. */
  connect(id: MemberId): void {
    const server = this.server(id)
    for (const other of this.servers.values()) {
      if (other === server || !other.isUp || this.cuts.has(`${id}>${other.id}`)) continue
      server.step({ type: 'connected', server: incarnationOf(other.id) })
      other.step({ type: 'connected', server: incarnationOf(id) })
    }
  }

  /** The one leader. */
  get leader(): Server {
    assert(this.leaders.length === 1, () => `there are ${this.leaders.length} leaders`)
    return this.leaders[0]!
  }

  post(from: Server, to: MemberId, message: RaftMessage, entries: readonly Entry[], snapshot?: Snapshot): void {
    this.onPost?.(from, message)
    this.queue.push({ from: from.id, to, message, entries, snapshot })
  }

  /** Cuts the way from `from` to `to`; both ways unless `oneWay`. */
  cut(from: MemberId, to: MemberId, oneWay = false): void {
    this.cuts.add(`${from}>${to}`)
    if (!oneWay) this.cuts.add(`${to}>${from}`)
  }

  isolate(id: MemberId): void {
    for (const other of this.servers.keys()) if (other !== id) this.cut(id, other)
  }

  heal(): void {
    this.cuts.clear()
  }

  deliver(envelope: Envelope): void {
    const target = this.server(envelope.to)
    if (target.isUp && !this.cuts.has(`${envelope.from}>${envelope.to}`)) target.receive(envelope)
  }

  /** Delivers until nothing is on its way. */
  settle(): void {
    for (let rounds = 0; this.queue.length > 0; rounds++) {
      assert(rounds < 100_000, 'the cluster comes to rest')
      this.deliver(this.queue.shift()!)
    }
  }

  /** Takes messages that match out of the queue. */
  take(matches: (envelope: Envelope) => boolean): Envelope[] {
    const taken = this.queue.filter(matches)
    this.queue = this.queue.filter((envelope) => !matches(envelope))
    return taken
  }

  /** Lets time pass: ticks fall due one after the other, messages arrive at once. */
  run(duration: number): void {
    const end = this.now + duration
    this.settle()

    while ([...this.servers.values()].some((server) => server.isUp && server.core.nextTick <= end)) {
      this.#tickNext()
      this.settle()
    }

    this.now = end
  }

  /** Like {@link run}, but stops after the message or tick that makes `isDone` true. */
  runUntil(isDone: () => boolean): void {
    for (let steps = 0; !isDone(); steps++) {
      assert(steps < 100_000, 'the cluster gets there')

      const envelope = this.queue.shift()
      if (envelope === undefined) this.#tickNext()
      else this.deliver(envelope)
    }
  }

  #tickNext(): void {
    const up = [...this.servers.values()].filter((server) => server.isUp)
    const next = up.reduce((first, server) => (server.core.nextTick < first.core.nextTick ? server : first))

    this.now = Math.max(this.now, next.core.nextTick)
    next.tick()
  }

  /** Makes `id` campaign now and lets it win. */
  elect(id: MemberId): Server {
    const server = this.server(id)
    this.now = Math.max(this.now, server.core.nextTick)
    server.tick()

    this.settle()

    assert(server.core.role === 'leader', () => `${id} is ${server.core.role}`)

    return server
  }
}

/** The ranges of `entries`, cut where the term changes; a configuration stands alone. */
export function blocksOf(entries: readonly Entry[], firstIndex: LogIndex): BlockRange[] {
  const blocks: { -readonly [Key in keyof BlockRange]: BlockRange[Key] }[] = []
  entries.forEach(({ term, configuration }, position) => {
    const last = blocks.at(-1)
    const place = { firstIndex: firstIndex + position, count: 1, term }
    if (configuration !== undefined) blocks.push({ kind: 'configuration', ...place, configuration })
    else if (last?.term === term && last.kind === 'commands') last.count++
    else blocks.push({ kind: 'commands', ...place })
  })
  return blocks
}
