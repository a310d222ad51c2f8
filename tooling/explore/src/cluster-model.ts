import type { Envelope } from '@copycat/consensus/testing'
import { beginning, Promises } from './promises.ts'
import { type MessageId, ServerStates } from './server-states.ts'
import { type Move, Situations } from './situations.ts'
import { codesOf, type OwnEvent, ownEvents, type World } from './worlds.ts'

/**
 * A state of the whole cluster: the situation of each server, then what all have shown so far, then how often each own event has
 * happened. Equal states have equal numbers.
 */
export type ClusterState = Int32Array

/** An event as the one who reads a path wants to see it. */
export interface StepDescription {
  /** Names the event, also in another run: `2:timeout`, or `2<1.RequestVoteRequest` for a message of 1 that arrives at 2. */
  readonly code: string
  /** What the server decides, and what it sends. */
  readonly lines: readonly string[]
}

/** Each count of an own event has four bits. The highest of them stays 0. */
const countBits = 4
const maxCount = 2 ** (countBits - 1)

/** What can happen to a cluster, and what becomes of it. */
export class ClusterModel {
  readonly promises: Promises
  readonly #states: ServerStates
  readonly #world: World
  readonly #situations: Situations
  readonly #limits: number
  readonly #history: number

  /** @param only judges only promises that begin with this text. */
  constructor(world: World, only?: string) {
    this.#world = world
    this.#states = new ServerStates(world)
    this.promises = new Promises(this.#states.logs, only)
    this.#situations = new Situations(this.#states, this.promises, world)
    this.#limits = ownEvents.reduce((sum, kind) => sum + one(kind) * (maxCount + world.limits[kind]), 0)
    this.#history = world.servers.length
  }

  /** When the events have happened with which the world starts. */
  initial(): ClusterState {
    const state = Int32Array.of(...this.#world.servers.map((id) => this.#situations.initial(id)), beginning, 0)
    for (const code of codesOf(this.#world.start)) {
      const { server, move } = this.find(state, code)
      this.move(state, server, move)
    }
    state[this.#history + 1] = 0

    const lost = this.#world.servers.indexOf(this.#world.lost ?? 0)
    if (lost >= 0) state[lost] = this.#situations.end(state[lost]!)
    return state
  }

  /** @returns the server and the move with this code. @throws {Error} when that cannot happen here. */
  find(state: ClusterState, code: string): { server: number; move: Move } {
    const codes: string[] = []
    for (let server = 0; server < this.#history; server++) {
      for (const move of this.moves(state, server)) {
        const other = this.codeOf(state, server, move)
        if (other === code) return { server, move }
        codes.push(other)
      }
    }

    throw new Error(`${code} cannot happen here, only ${codes.join(' ')}`)
  }

  /** What can happen to the server at this position, also if it happened too often already. */
  moves(state: ClusterState, server: number): readonly Move[] {
    return this.#situations.moves(state[server]!)
  }

  /** Whether the limits of the world allow the move once more. */
  isAllowed(state: ClusterState, move: Move): boolean {
    // Where a count is above its limit, the subtraction takes the highest bit.
    return ((this.#limits - state[this.#history + 1]! - costOf(move)) & guards) === guards
  }

  /** Changes the state. @returns the promise that is broken, if one is. */
  move(state: ClusterState, server: number, move: Move): string | undefined {
    const { sent, facts } = move.reaction
    state[server] = move.after
    state[this.#history + 1]! += costOf(move)

    for (const { to, message } of sent) state[to] = this.#situations.receive(state[to]!, message)
    for (const fact of facts) {
      const history = this.promises.add(state[this.#history]!, fact)
      if (typeof history === 'string') return history
      state[this.#history] = history
    }

    this.#answer(state)
    if (!this.#world.hasRepeats)
      for (let position = 0; position < this.#history; position++) state[position] = this.#situations.forget(state[position]!)
    return this.promises.judgeLogs(this.#world.servers.map((_, position) => this.#logOf(state, position)))
  }

  /** Sends all answers that change nothing at the servers that give them, until there are no new ones. */
  #answer(state: ClusterState): void {
    for (let isNew = true; isNew;) {
      isNew = false
      for (let server = 0; server < this.#history; server++) {
        for (const { to, message } of this.#situations.answers(state[server]!)) {
          const next = this.#situations.receive(state[to]!, message)
          if (next !== state[to]) isNew = true
          state[to] = next
        }
      }
    }
  }

  #logOf(state: ClusterState, server: number): number {
    return this.#states.get(this.#situations.state(state[server]!)).log
  }

  /** The code of a move: see {@link StepDescription}. Alike messages of the same sender are numbered. */
  codeOf(state: ClusterState, server: number, { reaction: { event } }: Move): string {
    const id = this.#world.servers[server]!
    const end = event.isCutShort ? '!' : ''
    if (event.message === undefined) return `${id}:${event.kind}${end}`

    const message = this.#states.messages[event.message]!
    const alike = this.moves(state, server)
      .flatMap(({ reaction }) => (reaction.event.message === undefined ? [] : [this.#states.messages[reaction.event.message]!]))
      .filter((other) => nameOf(other) === nameOf(message))
      .map((other) => JSON.stringify(other))
    const place = [...new Set(alike)].sort().indexOf(JSON.stringify(message))
    return `${id}<${nameOf(message)}${place === 0 ? '' : `.${place}`}${end}`
  }

  tell(state: ClusterState, server: number, move: Move): StepDescription {
    const { event, sent } = move.reaction
    const textOf = (message: MessageId): string => messageText(this.#states.messages[message]!)
    const lines = [
      ...(event.message === undefined ? [] : [`gets ${textOf(event.message)}`]),
      ...this.#states.trace(this.#situations.state(state[server]!), event),
      ...sent.map(({ message }) => `sends ${textOf(message)}`),
    ]
    return { code: this.codeOf(state, server, move), lines }
  }
}

const guards = ownEvents.reduce((sum, kind) => sum + one(kind) * maxCount, 0)

function costOf({ reaction: { event } }: Move): number {
  return (event.kind === 'message' ? 0 : one(event.kind)) + (event.isCutShort ? one('crash') : 0)
}

function one(kind: OwnEvent): number {
  return 1 << (ownEvents.indexOf(kind) * countBits)
}

function nameOf({ from, message }: Envelope): string {
  return `${from}.${message.type}`
}

function messageText({ from, to, message: { type, ...fields } }: Envelope): string {
  return `${type} ${from} -> ${to} ${JSON.stringify(fields)}`
}
