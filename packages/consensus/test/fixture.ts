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
 * One core of a cluster of three (1, 2 and 3; this one is 1), with the clock in the test's hand. Election timeout 500, wait 750,
 * heartbeats every 100.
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

  success(matchIndex: LogIndex, round: number = 0): AppendEntriesResponse {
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
  wants(lastIndex: LogIndex, offset: number, round: number = 0): InstallSnapshotResponse {
    return { type: 'InstallSnapshotResponse', term: this.core.currentTerm, lastIndex, offset, round }
  }

  refusal(rejectedIndex: LogIndex, hintIndex: LogIndex, hintTerm: Term): AppendEntriesResponse {
    return {
      type: 'AppendEntriesResponse',
      term: this.core.currentTerm,
      success: false,
      matchIndex: 0,
      round: 0,
      rejectedIndex,
      hintIndex,
      hintTerm,
    }
  }
}

/** An AppendEntriesRequest with one block per run of `terms`, after (`prevLogIndex`, `prevLogTerm`). */
export function append(
  term: Term,
  prevLogIndex: LogIndex,
  prevLogTerm: Term,
  terms: readonly Term[] = [],
  rest: Partial<AppendEntriesRequest> = {},
): AppendEntriesRequest {
  const blocks: { kind: 'commands'; firstIndex: LogIndex; count: number; term: Term }[] = []
  terms.forEach((each, position) => {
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

/** A chunk of a snapshot of 3 bytes at (`lastIndex`, `lastTerm`). */
export function chunk(
  term: Term,
  lastIndex: LogIndex,
  lastTerm: Term,
  offset: number,
  round: number = 0,
): InstallSnapshotRequest {
  return { type: 'InstallSnapshotRequest', term, lastIndex, lastTerm, size: 3, offset, round }
}

export function commands(firstIndex: LogIndex, count: number, term: Term): BlockRange {
  return { kind: 'commands', firstIndex, count, term }
}

/** All effects except for the ack reports, which go out with the first message on a new stream and with heartbeats. */
export function withoutAckReports(effects: readonly Effect[]): Effect[] {
  return effects.filter((effect) => effect.type !== 'send' || effect.message.type !== 'AckReport')
}

/** The messages that leave at once, with whom they go to. */
export function sends(effects: readonly Effect[], type: RaftMessage['type']): Extract<Effect, { type: 'send' }>[] {
  return effects.filter((effect) => effect.type === 'send').filter((effect) => effect.message.type === type)
}
