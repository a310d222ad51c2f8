import type { MemberId } from '@copycat/utils'
import type { Promises } from './promises.ts'
import type { MessageId, ServerEvent, ServerStates, StateId } from './server-states.ts'
import { type OwnEvent, ownEvents, type World } from './worlds.ts'

/** Numbers a situation: a state of a server, with all messages that were sent to it and may still matter. */
export type SituationId = number

type InboxId = number

export interface Delivery {
  /** Position of the receiver among the servers. */
  readonly to: number
  readonly message: MessageId
}

/** What an event does to a server in a certain state. */
interface Reaction {
  readonly event: ServerEvent
  readonly state: StateId
  readonly sent: readonly Delivery[]
  readonly facts: readonly number[]
}

/** What can happen in a situation. */
export interface Move {
  readonly reaction: Reaction
  readonly after: SituationId
}

interface Situation {
  readonly state: StateId
  readonly inbox: InboxId
  moves: readonly Move[] | undefined
  answers: readonly Delivery[]
  /** The same without requests that are done; undefined: not known yet. */
  rest: SituationId | undefined
  /** Nothing happens to the server any more. */
  readonly isLast: boolean
}

/** A response matters to a server in this role, in the term of the message, and whenever it tells of a newer term. */
const awaitedBy: Readonly<Record<string, string | undefined>> = {
  PreVoteResponse: undefined,
  RequestVoteResponse: 'candidate',
  AppendEntriesResponse: 'leader',
  InstallSnapshotResponse: 'leader',
}

/**
 * All situations of single servers, each with what can happen in it. Messages stay in the inbox when they have arrived. So they
 * may arrive in any order, more than once, or never, and a loss is no event of its own.
 */
export class Situations {
  readonly #states: ServerStates
  readonly #promises: Promises
  readonly #world: World
  /** Those that happen in this world. */
  readonly #ownEvents: readonly OwnEvent[]
  readonly #situations: Situation[] = []
  readonly #situationIds: Map<number, SituationId> = new Map()
  readonly #inboxes: (readonly MessageId[])[] = []
  readonly #inboxIds: Map<string, InboxId> = new Map()
  /** By state: what each event does, by its number. Null: nothing at all. */
  readonly #reactions: Map<number, Reaction | null>[] = []
  /** By inbox and message. */
  readonly #added: Map<number, InboxId> = new Map()
  /** By inbox and state. */
  readonly #kept: Map<number, InboxId> = new Map()

  constructor(states: ServerStates, promises: Promises, world: World) {
    this.#states = states
    this.#promises = promises
    this.#world = world
    this.#ownEvents = ownEvents.filter((kind) => world.limits[kind] > 0 || world.start.includes(`:${kind}`))
  }

  initial(server: MemberId): SituationId {
    return this.#situationId(this.#states.initial(server), this.#inboxId([]))
  }

  state(situation: SituationId): StateId {
    return this.#situations[situation]!.state
  }

  /** A message is sent to the server. */
  receive(situation: SituationId, message: MessageId): SituationId {
    const { state, inbox, isLast } = this.#situations[situation]!
    if (isLast || this.#isSpent(state, message)) return situation

    const key = pair(inbox, message)
    let next = this.#added.get(key)
    if (next === undefined) {
      const messages = this.#inboxes[inbox]!
      next = messages.includes(message) ? inbox : this.#inboxId([...messages, message].sort((one, other) => one - other))
      this.#added.set(key, next)
    }

    return next === inbox ? situation : this.#situationId(state, next)
  }

  /** Everything that can happen here and changes something. */
  moves(situation: SituationId): readonly Move[] {
    const { moves } = this.#situations[situation]!
    return moves ?? this.#explore(this.#situations[situation]!).moves!
  }

  /**
   * What the server can answer without a change of its own. More messages take no possibility away, so that it does no harm to
   * send all these answers at once.
   */
  answers(situation: SituationId): readonly Delivery[] {
    const { moves, answers } = this.#situations[situation]!
    return moves === undefined ? this.#explore(this.#situations[situation]!).answers : answers
  }

  /** The server does nothing any more. */
  end(situation: SituationId): SituationId {
    const id = this.#situations.length
    const { state, inbox } = this.#situations[situation]!
    this.#situations.push({ state, inbox, moves: [], answers: [], rest: id, isLast: true })
    return id
  }

  /** The same without messages that are done. So they never arrive again, which leaves out some orders and many states. */
  forget(id: SituationId): SituationId {
    const situation = this.#situations[id]!
    if (situation.rest === undefined) {
      const { state, inbox } = situation
      const rest = this.#inboxes[inbox]!.filter((message) => !this.#isDone(state, message))
      situation.rest = this.#situationId(state, this.#inboxId(rest))
    }

    return situation.rest
  }

  /**
   * Whether the message has had its effect: it changes nothing now, and its answer did not ask for other entries. Later it could
   * only tell its sender of a newer term.
   */
  #isDone(state: StateId, id: MessageId): boolean {
    const { message } = this.#states.messages[id]!
    const { term, commitIndex } = this.#states.get(state)
    const reaction = this.#react(state, firstMessage + 2 * id)
    if (message.term > term || (reaction !== null && reaction.state !== state)) return false
    if (message.type in awaitedBy) return 'success' in message && message.success
    if (message.term < term || message.type === 'PreVoteRequest') return true

    const answer = reaction === null ? undefined : this.#states.messages[reaction.sent[0]!.message]!.message
    if (answer === undefined) return message.type === 'AppendEntriesRequest' && message.commitIndex <= commitIndex

    return ('granted' in answer && answer.granted) || ('success' in answer && answer.success)
  }

  #explore(situation: Situation): Situation {
    const { state, inbox } = situation
    const moves: Move[] = []
    const answers: Delivery[] = []

    for (const event of this.#events(state, inbox)) {
      const reaction = this.#react(state, event)
      if (reaction === null) continue

      const isAnswer = reaction.state === state && reaction.facts.length === 0 && event >= firstMessage && event % 2 === 0
      if (isAnswer) answers.push(...reaction.sent)
      else moves.push({ reaction, after: this.#situationId(reaction.state, this.#keep(reaction.state, inbox)) })
    }

    situation.moves = moves
    situation.answers = answers
    return situation
  }

  /** What may happen, by number. */
  #events(state: StateId, inbox: InboxId): number[] {
    const { role, isServing, mayChange } = this.#states.get(state)
    const isPossible = {
      timeout: true,
      heartbeat: role === 'leader',
      crash: true,
      wipe: true,
      propose: isServing,
      change: mayChange,
    }

    const events = this.#ownEvents.filter((kind) => isPossible[kind]).map((kind) => 2 * ownEvents.indexOf(kind))
    for (const message of this.#inboxes[inbox]!) events.push(firstMessage + 2 * message)
    return this.#world.limits.crash > 0 ? events.flatMap((event) => [event, event + 1]) : events
  }

  #react(state: StateId, event: number): Reaction | null {
    const reactions = (this.#reactions[state] ??= new Map())
    let reaction = reactions.get(event)
    if (reaction === undefined) reactions.set(event, (reaction = this.#try(state, eventOf(event))))
    return reaction
  }

  #try(state: StateId, event: ServerEvent): Reaction | null {
    const { state: next, sent, facts } = this.#states.try(state, event)
    if (facts.length === 0 && sent.length === 0 && (next === state || event.isCutShort)) return null
    return {
      event,
      state: next,
      sent: sent.map((message) => ({ to: this.#world.servers.indexOf(this.#states.messages[message]!.to), message })),
      facts: facts.map((fact) => this.#promises.factId(fact)),
    }
  }

  /** Whether a response does nothing in this state, and will never do anything: the server waits for it no longer. */
  #isSpent(state: StateId, id: MessageId): boolean {
    const { message } = this.#states.messages[id]!
    if (!(message.type in awaitedBy)) return false

    const { term, role } = this.#states.get(state)
    const isRefusal = 'granted' in message && !message.granted
    const isAwaited = message.term > term || (message.term === term && role === awaitedBy[message.type] && !isRefusal)
    return !isAwaited && this.#react(state, firstMessage + 2 * id) === null
  }

  #keep(state: StateId, inbox: InboxId): InboxId {
    const key = pair(inbox, state)
    let kept = this.#kept.get(key)
    if (kept === undefined) {
      kept = this.#inboxId(this.#inboxes[inbox]!.filter((message) => !this.#isSpent(state, message)))
      this.#kept.set(key, kept)
    }

    return kept
  }

  #situationId(state: StateId, inbox: InboxId): SituationId {
    const key = pair(inbox, state)
    let id = this.#situationIds.get(key)
    if (id === undefined) {
      this.#situationIds.set(key, (id = this.#situations.length))
      this.#situations.push({ state, inbox, moves: undefined, answers: [], rest: undefined, isLast: false })
    }

    return id
  }

  #inboxId(messages: readonly MessageId[]): InboxId {
    const key = messages.join()
    let id = this.#inboxIds.get(key)
    if (id === undefined) {
      this.#inboxIds.set(key, (id = this.#inboxes.length))
      this.#inboxes.push(messages)
    }

    return id
  }
}

const firstMessage = 2 * ownEvents.length

/** Two numbers below 2^26 as one. */
function pair(one: number, other: number): number {
  return one * 2 ** 26 + other
}

/** An odd number is that of the event before it, cut short. */
function eventOf(number: number): ServerEvent {
  const isCutShort = number % 2 === 1
  if (number < firstMessage) return { kind: ownEvents[number >> 1]!, isCutShort }
  return { kind: 'message', message: (number - firstMessage) >> 1, isCutShort }
}
