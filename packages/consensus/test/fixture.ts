import type { LogIndex, MemberId, Term } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { RaftCore } from '../src/index.ts'
import { configurationOf, incarnationOf } from './configuration-of.ts'
import type { Effect, Input, RaftCoreOptions } from '../src/index.ts'
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  BlockRange,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  RaftMessage,
} from '../src/messages.ts'

export interface FixtureOptions extends Partial<RaftCoreOptions> {
  /** The state at the start is that of a snapshot at this position, and the log starts after it. */
  readonly start?: LogPosition
  /** Term of each entry of the log, from its start. */
  readonly terms?: readonly Term[]
  readonly voters?: readonly MemberId[]
  readonly learners?: readonly MemberId[]
}

/**
 * The core of member 1 in a cluster of members 1, 2 and 3, on a clock that the test sets. The election timeout is 500 ms, so
 * with the fixed random number it campaigns after 750 ms. Heartbeats are 100 ms apart.
 */
export class Fixture {
  readonly core: RaftCore
  now = 0

  constructor(options: FixtureOptions = {}) {
    const terms = options.terms ?? []
    const logStart = options.start ?? { index: 0, term: 0 }
    const termRuns: { firstIndex: LogIndex; term: Term }[] = []
    terms.forEach((term, position) => {
      if (termRuns.at(-1)?.term !== term) termRuns.push({ firstIndex: logStart.index + position + 1, term })
    })

    this.core = new RaftCore({
      id: 1,
      incarnation: 's1',
      configurations: [{ index: 0, configuration: configurationOf(options.voters ?? [1, 2, 3], options.learners) }],
      hardState: { currentTerm: terms.at(-1) ?? logStart.term, votedFor: undefined },
      logStart,
      snapshotIndex: logStart.index,
      termRuns,
      lastIndex: logStart.index + terms.length,
      electionTimeout: 500,
      heartbeatInterval: 100,
      leaseTimeout: 500,
      maxClockDriftRatio: 0.1,
      isRestart: false,
      acknowledged: [],
      now: 0,
      random: () => 0.5,
      maxInFlight: 4,
      maxInFlightBytes: 4_000,
      maxAppendBytes: 1_000,
      ...options,
    })
  }

  step(input: Input): Effect[] {
    return this.core.step(input, this.now)
  }

  receive(from: MemberId, message: RaftMessage): Effect[] {
    return this.step({ type: 'message', from: incarnationOf(from), message })
  }

  /** Ticks when it is due. */
  tick(): Effect[] {
    this.now = Math.max(this.now, this.core.nextTick)
    return this.step({ type: 'tick' })
  }

  /** Proposes a block of commands. */
  propose(count: number = 1): Effect[] {
    return this.step({ type: 'propose', kind: 'commands', count })
  }

  /** Reports that the disk has completed the `persist` effect with this id. */
  persisted(id: number, epoch: number = 0): Effect[] {
    return this.step({ type: 'persisted', id, epoch })
  }

  /** Becomes candidate: by pre-votes of 2; its persist, the first, is not durable yet. */
  becomeCandidate(): Effect[] {
    this.tick()
    return this.receive(2, { type: 'PreVoteResponse', term: this.core.currentTerm + 1, granted: true, round: 1 })
  }

  /** Becomes leader of the next term by the votes of 2; its no-op is persist 2, and is on its way to both. */
  becomeLeader(): Effect[] {
    this.becomeCandidate()
    this.persisted(1)
    return this.receive(2, { type: 'RequestVoteResponse', term: this.core.currentTerm, granted: true })
  }

  /** Wins term 1 with the votes of these members, in a cluster where one vote is not enough, and stores its no-op. */
  winVotesOf(voters: readonly MemberId[]): void {
    this.tick()
    for (const from of voters) this.receive(from, { type: 'PreVoteResponse', term: 1, granted: true, round: 1 })
    this.persisted(1)

    for (const from of voters) this.receive(from, { type: 'RequestVoteResponse', term: 1, granted: true })
    this.persisted(2)
  }

  /** A leader whose no-op is sent, durable everywhere and applied: serving, with progress at both followers. */
  serve(): void {
    this.becomeLeader()
    const noop = this.core.lastIndex
    for (const to of ['s2', 's3']) this.step({ type: 'sent', to, through: noop, bytes: 1 })
    this.persisted(2)
    for (const from of [2, 3]) this.receive(from, this.success(noop))
    this.step({ type: 'applied', index: noop })
  }

  /** The driver sends all that it was asked to. */
  sendAll(effects: readonly Effect[]): Effect[] {
    return effects.flatMap((effect) =>
      effect.type === 'replicate' ? this.step({ type: 'sent', to: effect.to, through: this.core.lastIndex, bytes: 1 }) : [],
    )
  }

  /** A follower's answer that its log matches up to `matchIndex`. */
  success(matchIndex: LogIndex, { round = 0 }: { round?: number } = {}): AppendEntriesResponse {
    return {
      type: 'AppendEntriesResponse',
      term: this.core.currentTerm,
      success: true,
      matchIndex,
      round,
      rejectedIndex: 0,
      hintIndex: 0,
      hintTerm: 0,
    }
  }

  /** The follower wants the byte at `offset` of the snapshot at `lastIndex` next. */
  wants({ lastIndex, offset, round = 0 }: { lastIndex: LogIndex; offset: number; round?: number }): InstallSnapshotResponse {
    return { type: 'InstallSnapshotResponse', term: this.core.currentTerm, lastIndex, offset, round }
  }

  /** A follower's answer that its log does not match at `rejectedIndex`. */
  refusal(fields: Pick<AppendEntriesResponse, 'rejectedIndex' | 'hintIndex' | 'hintTerm'>): AppendEntriesResponse {
    return { ...this.success(0), success: false, ...fields }
  }
}

/** A fixture whose core is a serving leader. See {@link Fixture.serve}. */
export function servingLeader(options: FixtureOptions = {}): Fixture {
  const fixture = new Fixture(options)
  fixture.serve()
  return fixture
}

interface AppendFields extends Partial<AppendEntriesRequest> {
  readonly term: Term
  /** The term of each entry that the request carries. */
  readonly entryTerms?: readonly Term[]
}

/** An AppendEntriesRequest. By default it is a heartbeat that matches the start of every log. */
export function append({
  term,
  prevLogIndex = 0,
  prevLogTerm = 0,
  entryTerms = [],
  ...rest
}: AppendFields): AppendEntriesRequest {
  const blocks: { kind: 'commands'; firstIndex: LogIndex; count: number; term: Term }[] = []
  entryTerms.forEach((each, position) => {
    if (blocks.at(-1)?.term === each) blocks.at(-1)!.count++
    else blocks.push({ kind: 'commands', firstIndex: prevLogIndex + 1 + position, count: 1, term: each })
  })

  return {
    type: 'AppendEntriesRequest',
    term,
    prevLogIndex,
    prevLogTerm,
    blocks,
    commitIndex: 0,
    round: 0,
    respond: true,
    ...rest,
  }
}

type ChunkFields = Pick<InstallSnapshotRequest, 'term' | 'lastIndex' | 'lastTerm' | 'offset'> & { readonly round?: number }

/** A chunk of a snapshot of 3 bytes. */
export function chunk(fields: ChunkFields): InstallSnapshotRequest {
  return { type: 'InstallSnapshotRequest', size: 3, round: 0, ...fields }
}

export function commands(range: { firstIndex: LogIndex; count: number; term: Term }): BlockRange {
  return { kind: 'commands', ...range }
}

/** All effects except for the ack reports, which go out with the first message on a new stream and with heartbeats. */
export function withoutAckReports(effects: readonly Effect[]): Effect[] {
  return effects.filter((effect) => effect.type !== 'send' || effect.message.type !== 'AckReport')
}

/** The messages that leave at once, with whom they go to. */
export function sends(effects: readonly Effect[], type: RaftMessage['type']): Extract<Effect, { type: 'send' }>[] {
  return effects.filter((effect) => effect.type === 'send').filter((effect) => effect.message.type === type)
}

/** The messages of this type that the effects send. */
export function messagesOf(effects: readonly Effect[], type: RaftMessage['type']): RaftMessage[] {
  return sends(effects, type).map(({ message }) => message)
}
