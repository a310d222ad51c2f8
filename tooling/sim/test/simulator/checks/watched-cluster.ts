import type { AppendEntriesRequest, AppendEntriesResponse, RaftMessage, Role } from '@copycat/consensus'
import type { RaftEvent } from '@copycat/raft/test/white-box'
import { encodeSessionRecord, type SessionRecord } from '@copycat/replicated-state'
import type { Block, Configuration, Incarnation, LogPosition } from '@copycat/raft-types'
import type { LogIndex, MemberId, SessionId, Term } from '@copycat/utils'
import { snapshotFileName } from '@copycat/storage/test/white-box'
import type { DiskHooks } from '../../../src/env/index.ts'
import { crc32 } from 'node:zlib'
import { ClusterChecks } from '../../../src/simulator/checks/cluster-checks.ts'
import type { SimServer } from '../../../src/simulator/cluster/sim-server.ts'
import type { CheckedMachine } from '../../../src/simulator/workload/store-machine.ts'
import { snapshotFile } from './snapshot-file.ts'

const segment = 'data/log/1'
const meta = 'data/meta'

/** The incarnation of a member in the bootstrap configuration. */
export function incarnationOf(id: MemberId): Incarnation {
  return `initial${id}`
}

/** The part of a consensus core that the checks use. */
interface ScriptedCore {
  /** A test changes it when the member was emptied. */
  incarnation: Incarnation
  readonly configuration: Pick<Configuration, 'servers' | 'settings'>
  role: Role
  currentTerm: Term
  votedFor: Incarnation | undefined
  commitIndex: LogIndex
  lastApplied: LogIndex
  lastIndex: LogIndex
  lastTerm: Term
  matches: Map<MemberId, LogIndex>
  matchIndex(server: Incarnation): LogIndex
  term(index: LogIndex): Term
}

/** A server that a test controls step by step. */
export class ScriptedServer {
  readonly id: MemberId
  readonly core: ScriptedCore
  readonly hooks: DiskHooks = {}
  readonly faultCounts: { wipedDisk: number } = { wipedDisk: 0 }
  readonly sessions: Set<SessionId> = new Set()
  readonly machine: CheckedMachine & { hash: number; endOf?: (session: SessionId) => LogIndex | undefined } = {
    hash: 1,
    hasSession: (session) => this.sessions.has(session),
  }
  readonly process: {
    name: string
    isUp: boolean
    resumedAt: number
    clock: { monotonic(): number; busyUntil: number }
    scheduler: { readonly now: number }
  }
  /** Where the log starts. */
  logStart: LogPosition = { index: 0, term: 0 }
  private terms: readonly Term[] = []
  private readonly snapshots = new Map<string, Uint8Array>()
  private vote: Uint8Array | undefined
  private ticket = 0
  private position = 512
  private readonly cluster: WatchedCluster

  constructor(id: MemberId, count: number, cluster: WatchedCluster) {
    this.id = id
    this.cluster = cluster
    const scheduler = {
      get now(): number {
        return cluster.now * 1_000
      },
    }

    this.process = {
      name: `server-${id}`,
      isUp: true,
      resumedAt: 0,
      clock: { monotonic: () => cluster.now, busyUntil: 0 },
      scheduler,
    }

    const matches = new Map<MemberId, LogIndex>()
    const servers = Array.from({ length: count }, (_, at) => ({
      incarnation: incarnationOf(at + 1),
      id: at + 1,
      host: 'localhost',
      port: 5_001 + at,
      role: 'voter' as const,
    }))

    this.core = {
      incarnation: incarnationOf(id),
      configuration: { servers, settings: { leases: false } },
      role: 'follower',
      currentTerm: 0,
      votedFor: undefined,
      commitIndex: 0,
      lastApplied: 0,
      lastIndex: 0,
      lastTerm: 0,
      matches,
      term: (index) => this.terms[index - 1] ?? 0,
      matchIndex: (server) => matches.get(servers.find(({ incarnation }) => incarnation === server)!.id) ?? 0,
    }
  }

  get asSimServer(): SimServer {
    const { id, process, machine, hooks, faultCounts } = this
    const disk = {
      hooks,
      faultCounts,
      durableFile: (path: string) => (path === meta ? this.vote : (this.snapshots.get(path) ?? new Uint8Array(1))),
      durablePaths: () => [...this.snapshots.keys()],
    }
    return { id, process, machine, disk } as unknown as SimServer
  }

  /** The server starts and finds entries of these terms. @param snapshot the state at the start. */
  starts(terms: readonly Term[] = [], snapshot: LogPosition = { index: 0, term: 0 }): void {
    Object.assign(this.core, {
      role: 'follower',
      commitIndex: snapshot.index,
      lastApplied: snapshot.index,
      lastIndex: terms.length,
      lastTerm: terms.at(-1) ?? 0,
    })
    this.terms = terms

    const start = (): LogPosition => this.logStart
    const log = {
      get start() {
        return start()
      },
      lastIndex: terms.length,
      term: (index: LogIndex) => terms[index - 1] ?? 0,
      termRuns: () => terms.map((term, at) => ({ firstIndex: at + 1, term })),
    }
    this.tell({ type: 'started', member: this.id, core: this.core, log })
  }

  stops(): void {
    this.cluster.checks.ended(this.asProcess)
  }

  /** Makes term and vote durable. */
  votes({ term, candidate }: { term: Term; candidate: MemberId }): this {
    const bytes = new Uint8Array(512)
    const view = new DataView(bytes.buffer)
    view.setUint32(0, 0x56544343, true)
    view.setUint32(8, this.ticket + 1, true)
    view.setUint32(24, term, true)

    bytes.set(new TextEncoder().encode(incarnationOf(candidate)), 32)
    view.setUint32(48, crc32(bytes.subarray(0, 48)), true)
    this.vote = bytes
    this.hooks.onDurable?.(meta, ++this.ticket)
    if (term >= this.core.currentTerm) this.core.votedFor = incarnationOf(candidate)
    this.core.currentTerm = Math.max(this.core.currentTerm, term)

    return this
  }

  /** Makes a snapshot durable that ends at this entry. */
  keeps(position: LogPosition): this {
    const path = `data/snapshots/${snapshotFileName(position)}`
    this.snapshots.set(path, snapshotFile(position))
    this.hooks.onRenamed?.(`${path}.part`, path)
    return this
  }

  /** The state is that of a snapshot from now on. */
  installs(position: LogPosition, hash: number): this {
    this.machine.hash = hash
    Object.assign(this.core, { commitIndex: position.index, lastApplied: position.index })
    this.tell({ type: 'installed', member: this.id, position })
    return this
  }

  /** Drops the log, which goes on after a snapshot. */
  resets(position: LogPosition): this {
    this.tell({
      type: 'persist',
      member: this.id,
      effect: { type: 'persist', id: 1, epoch: 1, blocks: [], resetTo: position },
      blocks: [],
    })

    Object.assign(this.core, { lastIndex: position.index, lastTerm: position.term })
    this.logStart = position
    return this
  }

  /** Writes blocks to the disk without syncing them. */
  writes(blocks: readonly Block[], truncateFrom?: LogIndex): this {
    this.tell({
      type: 'persist',
      member: this.id,
      effect: { type: 'persist', id: 1, epoch: 1, blocks, ...(truncateFrom === undefined ? {} : { truncateFrom }) },
      blocks,
    })

    const last = blocks.at(-1)
    if (last === undefined) return this

    this.core.lastIndex = last.firstIndex + last.count - 1
    this.core.lastTerm = last.term
    return this
  }

  /** Makes everything durable that was written. */
  syncs(blocks: readonly Block[]): this {
    for (const block of blocks) {
      const bytes = onDisk(block)
      this.hooks.onWritten?.(segment, this.position, bytes, ++this.ticket)
      this.position += bytes.length
    }

    this.hooks.onDurable?.(segment, this.ticket)
    return this
  }

  /** Writes blocks and makes them durable. */
  stores(...blocks: readonly Block[]): this {
    return this.writes(blocks).syncs(blocks)
  }

  sends(to: MemberId, message: RaftMessage): this {
    this.tell({ type: 'send', member: this.id, to: incarnationOf(to), message })
    return this
  }

  receives(from: MemberId, message: RaftMessage): this {
    this.tell({ type: 'receive', member: this.id, from: incarnationOf(from), message })
    return this
  }

  applies(block: Block, hash: number): this {
    this.machine.hash = hash
    this.core.lastApplied = block.firstIndex + block.count - 1
    this.tell({ type: 'applied', member: this.id, block, through: this.core.lastApplied })
    return this
  }

  /** Changes the core and ends an event. */
  is(state: Partial<Omit<ScriptedCore, 'matches' | 'matchIndex' | 'term'>>): this {
    Object.assign(this.core, state)
    this.cluster.checks.stepped(this.asProcess)
    return this
  }

  private get asProcess(): SimServer['process'] {
    return this.cluster.processOf(this.id)
  }

  private tell(event: unknown): void {
    this.cluster.checks.told(event as RaftEvent)
  }
}

/** Servers that a test controls, watched by the checks. */
export class WatchedCluster {
  /** Ids of the violations that the checks have reported. */
  readonly broken: string[] = []
  readonly texts: string[] = []
  readonly corrupt: Set<MemberId> = new Set()
  /** The time of all clocks, in milliseconds. */
  now = 1_000
  readonly checks: ClusterChecks
  private readonly servers: readonly ScriptedServer[]
  private readonly simServers: readonly SimServer[]

  constructor(count = 3) {
    this.servers = Array.from({ length: count }, (_, at) => new ScriptedServer(at + 1, count, this))
    this.simServers = this.servers.map((server) => server.asSimServer)
    this.checks = new ClusterChecks(
      this.simServers,
      { electionTimeout: 500, heartbeatInterval: 150 },
      (id) => this.corrupt.has(id),
      {
        fail: (invariant, text) => {
          this.broken.push(invariant)
          this.texts.push(text)
        },
      },
    )
    for (const server of this.servers) server.starts()
  }

  server(id: MemberId): ScriptedServer {
    return this.servers[id - 1]!
  }

  processOf(id: MemberId): SimServer['process'] {
    return this.simServers[id - 1]!.process
  }

  /** Elects member 1 in `term` with the vote of member 2, correctly. */
  elect(term: Term): this {
    const first = this.server(1).votes({ term, candidate: 1 })
    const second = this.server(2).votes({ term, candidate: 1 })

    first
      .is({ role: 'candidate' })
      .sends(2, { type: 'RequestVoteRequest', term, lastLogIndex: first.core.lastIndex, lastLogTerm: first.core.lastTerm })
    second.sends(1, { type: 'RequestVoteResponse', term, granted: true })
    first.is({ role: 'leader' })
    return this
  }

  /** Member 1 replicates a block to member 2 and commits it, correctly. */
  replicate(block: Block): this {
    const last = block.firstIndex + block.count - 1
    const leader = this.server(1)
    const follower = this.server(2)
    const request = appendEntries({
      term: leader.core.currentTerm,
      prevLogIndex: block.firstIndex - 1,
      blocks: [block],
      commitIndex: leader.core.commitIndex,
    })

    leader.stores(block).is({}).sends(2, request)
    follower.receives(1, request).stores(block).is({}).sends(1, acknowledgement(leader.core.currentTerm, last))
    leader.core.matches.set(2, last)
    leader.receives(2, acknowledgement(leader.core.currentTerm, last)).is({ commitIndex: last })

    const heartbeat = appendEntries({ term: leader.core.currentTerm, prevLogIndex: last, commitIndex: last })
    leader.sends(2, heartbeat)
    follower.receives(1, heartbeat).is({ commitIndex: last })
    return this
  }
}

/** A block of commands, one for each text. */
export function commands(firstIndex: LogIndex, term: Term, ...texts: readonly string[]): Block {
  const records = texts.map((text) => {
    // Flags, session and number. The checks do not use them, so all are 0.
    const content = new TextEncoder().encode(`${'\0'.repeat(17)}${text}`)
    const record = new Uint8Array(4 + content.length)
    new DataView(record.buffer).setUint32(0, content.length, true)
    record.set(content, 4)
    return record
  })
  const body = new Uint8Array(Buffer.concat(records))
  return { kind: 'commands', firstIndex, count: texts.length, term, time: 0, body, bodyCrc: crc32(body) }
}

/** A block of session records. */
export function sessionBlock(firstIndex: LogIndex, term: Term, ...records: readonly SessionRecord[]): Block {
  const body = new Uint8Array(Buffer.concat(records.map((record) => encodeSessionRecord(record))))
  return { kind: 'session', firstIndex, count: records.length, term, time: 0, body, bodyCrc: crc32(body) }
}

export function appendEntries(fields: Partial<AppendEntriesRequest>): AppendEntriesRequest {
  return {
    type: 'AppendEntriesRequest',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    blocks: [],
    commitIndex: 0,
    round: 0,
    respond: true,
    ...fields,
  }
}

export function acknowledgement(term: Term, matchIndex: LogIndex): AppendEntriesResponse {
  return { type: 'AppendEntriesResponse', term, success: true, matchIndex, round: 0, rejectedIndex: 0, hintIndex: 0, hintTerm: 0 }
}

/** Encodes a block like a segment file: header and body, with only the fields that the checks read. */
function onDisk({ firstIndex, count, term, body }: Block): Uint8Array {
  const bytes = new Uint8Array(64 + body.length)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, 0x4b4c4243, true)
  view.setUint8(4, 1)

  view.setUint32(8, firstIndex, true)
  view.setUint32(16, count, true)
  view.setUint32(24, term, true)
  view.setUint32(48, body.length, true)
  bytes.set(body, 64)

  return bytes
}
