import { createHash } from 'node:crypto'
import type { LogIndex, MemberId, Term } from '@copycat/utils'
import { Cluster, Disk, type Envelope, Server } from '@copycat/consensus/testing'
import { finishedServers, type RaftMessage, type Role } from '@copycat/consensus'
import { type LogId, Logs } from './logs.ts'
import type { Fact } from './promises.ts'
import { electionTimeout, keyOf } from './state-key.ts'
import { goalOf, type OwnEvent, type World } from './worlds.ts'

/** Numbers a state of one server. Equal states have the same number. */
export type StateId = number

/** Numbers a message with its sender and receiver. Equal messages have the same number. */
export type MessageId = number

/** What can happen to a server. */
export interface ServerEvent {
  readonly kind: 'message' | OwnEvent
  /** What arrives, if it is a message. */
  readonly message?: MessageId
  /** The server crashes before anything is written. Only what does not wait for the disk has left. */
  readonly isCutShort: boolean
}

/** What an event does to a server. */
export interface Outcome {
  readonly state: StateId
  readonly sent: readonly MessageId[]
  readonly facts: readonly Fact[]
}

/** What of a state the explorer needs. The server itself is made again from the events that led there. */
interface ServerState {
  readonly server: MemberId
  /** Undefined: the server has just started for the first time. */
  readonly before: { readonly state: StateId; readonly event: ServerEvent } | undefined
  readonly role: Role
  readonly isServing: boolean
  /** It leads and may begin to change the members. */
  readonly mayChange: boolean
  readonly term: Term
  readonly commitIndex: LogIndex
  readonly log: LogId
}

/**
 * The states of single servers. What a server does depends on its own state alone, so each event is tried once in each state,
 * whatever the other servers do. That makes a search of the whole cluster fast: nearly all of its steps are known.
 */
export class ServerStates {
  readonly logs: Logs = new Logs()
  readonly messages: Envelope[] = []
  readonly #world: World
  readonly #cluster: Cluster
  /** The server of the last event, if that has not changed its state. It is good for one more event. */
  #idle: { readonly state: StateId; readonly server: Server } | undefined
  readonly #states: ServerState[] = []
  readonly #stateIds: Map<string, StateId> = new Map()
  readonly #messageIds: Map<string, MessageId> = new Map()

  constructor(world: World) {
    this.#world = world
    this.#cluster = new Cluster(world.cluster)
  }

  get(state: StateId): ServerState {
    return this.#states[state]!
  }

  initial(id: MemberId): StateId {
    return this.#stateId(start(id, this.#cluster), undefined)
  }

  try(state: StateId, event: ServerEvent): Outcome {
    const server = this.#idle?.state === state ? this.#idle.server : this.#rebuild(state, this.#cluster)
    this.#idle = undefined
    const { cluster, core } = server
    const { commitIndex } = core
    const facts: Fact[] = []

    cluster.queue = []
    cluster.onPost = (_from, message) => {
      const promise = brokenPromise(server, message)
      if (promise !== undefined) facts.push({ type: 'breaks', server: server.id, promise })
    }

    try {
      if (!this.#happen(server, event)) return { state, sent: [], facts: [] }
    } catch (error) {
      return { state, sent: [], facts: [{ type: 'breaks', server: server.id, promise: (error as Error).message }] }
    }

    cluster.queue = cluster.queue.filter((envelope) => envelope.message.type !== 'AckReport')
    const next = this.#stateId(server, { state, event })
    if (next === state) this.#idle = { state, server }
    facts.push(...cluster.queue.flatMap(votesOf), ...this.#newsOf(server, this.get(state), next, commitIndex))
    return { state: next, sent: [...new Set(cluster.queue.map((envelope) => this.#messageId(envelope)))], facts }
  }

  /** What the server says of its decisions. */
  trace(state: StateId, event: ServerEvent): string[] {
    const lines: string[] = []
    const server = this.#rebuild(state, new Cluster({ ...this.#world.cluster, trace: (line) => lines.push(line) }))
    lines.length = 0

    try {
      this.#happen(server, event)
    } catch (error) {
      lines.push((error as Error).message)
    }

    return lines
  }

  /** What the new state says of elections and commits. */
  #newsOf(server: Server, before: ServerState, next: StateId, commitIndex: number): Fact[] {
    const { role, term, log } = this.get(next)
    const news: Fact[] = []
    if (role === 'leader' && (before.role !== 'leader' || before.term < term))
      news.push({ type: 'leads', server: server.id, term, log })
    if (server.core.commitIndex > commitIndex)
      news.push({ type: 'commits', server: server.id, term, log: this.logs.prefix(log, server.core.commitIndex) })

    return news
  }

  /** A new server to which the same happens as to the first one that came into this state. */
  #rebuild(state: StateId, cluster: Cluster): Server {
    const events: ServerEvent[] = []
    for (let { before } = this.get(state); before !== undefined; { before } = this.get(before.state)) events.push(before.event)
    const server = start(this.get(state).server, cluster)
    while (events.length > 0) this.#happen(server, events.pop()!)
    return server
  }

  /** @returns false if a crash in the middle loses nothing: then it is the same as a crash afterwards. */
  #happen(server: Server, { kind, message, isCutShort }: ServerEvent): boolean {
    switch (kind) {
      case 'message':
        server.receive(this.messages[message!]!)
        break
      case 'propose':
        server.propose()
        break
      case 'change':
        server.step({ type: 'configure', servers: this.#goalOf(server)! })
        break
      case 'wipe':
        wipe(server)
        break
      case 'heartbeat':
        tick(server)
        break
      case 'timeout':
        // A leader that hears nobody sends a heartbeat first, and then gives up.
        tick(server)
        if (server.core.role === 'leader') tick(server)
        break
      case 'crash':
        restart(server)
    }

    const isPointless = isCutShort && server.writes.length === 0
    if (isCutShort) restart(server)
    settle(server)
    return !isPointless
  }

  #stateId(server: Server, before: ServerState['before']): StateId {
    const key = createHash('sha1').update(keyOf(server)).digest('base64')
    let id = this.#stateIds.get(key)
    if (id === undefined) {
      this.#stateIds.set(key, (id = this.#states.length))
      const { role, isServing, commitIndex, currentTerm: term } = server.core
      const log = this.logs.intern(server.log)
      this.#states.push({
        server: server.id,
        before,
        role,
        isServing,
        mayChange: this.#mayChange(server),
        term,
        commitIndex,
        log,
      })
    }

    return id
  }

  #goalOf({ id, core }: Server): ReturnType<typeof goalOf> {
    return goalOf(this.#world, id, finishedServers(core.configuration))
  }

  #mayChange(server: Server): boolean {
    const goal = this.#goalOf(server)
    return goal !== undefined && server.core.refusalOf(goal) === undefined
  }

  #messageId(envelope: Envelope): MessageId {
    const key = JSON.stringify(envelope)
    let id = this.#messageIds.get(key)
    if (id === undefined) {
      this.#messageIds.set(key, (id = this.messages.length))
      this.messages.push(envelope)
    }

    return id
  }
}

/** The cluster is only the frame of one server at a time. What that one sends stays in the queue. */
function start(id: MemberId, cluster: Cluster): Server {
  cluster.now = 0
  cluster.onPost = undefined
  const server = new Server(cluster, id, new Disk({ currentTerm: 0, votedFor: undefined }, []))
  settle(server)
  return server
}

function tick(server: Server): void {
  // A server without a vote waits for nothing.
  if (server.core.nextTick === Infinity) return
  server.cluster.now = server.core.nextTick
  server.tick()
}

/** The server loses its disk, and starts with an empty one as if nothing had happened. */
function wipe(server: Server): void {
  server.crash()
  server.disk.hardState = { currentTerm: 0, votedFor: undefined }
  server.disk.log = []
  server.restart()
}

/** A server that is down does nothing, as one does to which nothing happens. So it is enough that it starts again at once. */
function restart(server: Server): void {
  server.crash()
  server.restart()
}

/**
 * Writes all that is to be written. Then time goes on until no leader counts as heard. A server that refuses its vote because it
 * hears a leader does no more harm than one that does not get the request.
 */
function settle(server: Server): void {
  while (server.writes.length > 0 || server.arriving !== undefined) {
    server.flush()
    server.store()
  }

  const { cluster, core } = server
  if (core.role !== 'leader')
    cluster.now = core.nextTick === Infinity ? cluster.now + electionTimeout : Math.max(cluster.now, core.nextTick)
}

/** What a message says must be on the disk when it leaves. */
function brokenPromise({ disk: { hardState, log } }: Server, message: RaftMessage): string | undefined {
  const { type, term } = message
  const isVote = type === 'RequestVoteRequest' || (type === 'RequestVoteResponse' && message.granted)
  const isMatch = type === 'AppendEntriesResponse' && message.success
  if (!isVote && !isMatch) return undefined
  if (hardState.currentTerm < term) return 'a term is durable when it is told'
  if (isVote && hardState.currentTerm === term && hardState.votedFor === undefined) return 'a vote is durable when it is told'

  return isMatch && log.length < message.matchIndex ? 'entries are durable when that is told' : undefined
}

/** A candidate tells its vote for itself when it asks for others. */
function votesOf({ from, to, message }: Envelope): Fact[] {
  const { type, term } = message
  if (type === 'RequestVoteRequest') return [{ type: 'votes', server: from, term, candidate: from }]
  return type === 'RequestVoteResponse' && message.granted ? [{ type: 'votes', server: from, term, candidate: to }] : []
}
