import type { ClusterOptions } from '@copycat/consensus/testing'
import type { MemberId } from '@copycat/utils'
import type { Incarnation, Server } from '@copycat/raft-types'
import { electionTimeout } from './state-key.ts'

/** What happens to a server by itself. A message may arrive at any time, any number of times, or never. */
export const ownEvents = ['timeout', 'heartbeat', 'crash', 'wipe', 'propose', 'change'] as const

export type OwnEvent = (typeof ownEvents)[number]

interface Change {
  readonly adds?: Server
  readonly removes?: Incarnation
}

/** A small cluster, and what may happen in it. */
export interface World {
  readonly name: string
  readonly cluster: ClusterOptions
  /** All servers, in any order. */
  readonly servers: readonly MemberId[]
  /** Codes of the events that have happened before the search. */
  readonly start: string
  /** Loses its disk after that, and does nothing any more under its old incarnation. */
  readonly lost?: MemberId
  /** Whether messages may arrive again after they had their effect. Without that there are far fewer states. */
  readonly hasRepeats: boolean
  /** How each server changes the voters when it leads, by its id. */
  readonly changes: Readonly<Record<MemberId, Change>>
  /** How often each event happens on a path at most, on all servers together. */
  readonly limits: Readonly<Record<OwnEvent, number>>
}

const options = {
  isDiskInstant: false,
  random: () => 0,
  electionTimeout,
  heartbeatInterval: electionTimeout / 2,
  maxInFlight: 2,
}

const limits = { timeout: 1, heartbeat: 1, crash: 0, wipe: 0, propose: 0, change: 1 }

const replaces3: Change = { adds: voter(4), removes: 's3' }
const readmits3: Change = { adds: { ...voter(3), incarnation: 's4' }, removes: 's3' }

export const worlds: readonly World[] = [
  {
    name: 'election',
    cluster: { ...options, voters: [1, 2, 3] },
    servers: [1, 2, 3],
    start: '',
    hasRepeats: true,
    changes: {},
    limits: { timeout: 2, heartbeat: 0, crash: 1, wipe: 0, propose: 1, change: 0 },
  },
  {
    // Server 4 replaces 3.
    name: 'replacement',
    cluster: { ...options, maxInFlight: 1, voters: [1, 2, 3], joiners: [4] },
    servers: [1, 2, 3, 4],
    start: `1:timeout 1<2.PreVoteResponse 2<1.RequestVoteRequest 1<2.RequestVoteResponse 2<1.AppendEntriesRequest
      1<2.AppendEntriesResponse`,
    hasRepeats: false,
    changes: { 1: replaces3, 2: replaces3, 3: replaces3 },
    limits,
  },
  {
    // Only 1 and 3 have a committed entry when 3 loses its disk. It comes back under a new incarnation, as server 4.
    name: 'return',
    cluster: { ...options, maxInFlight: 1, voters: [1, 2, 3], joiners: [4] },
    servers: [1, 2, 3, 4],
    start: `1:timeout 1<3.PreVoteResponse 3<1.RequestVoteRequest 1<3.RequestVoteResponse 3<1.AppendEntriesRequest
      1<3.AppendEntriesResponse`,
    lost: 3,
    hasRepeats: false,
    changes: { 1: readmits3, 2: readmits3 },
    limits: { ...limits, timeout: 2, crash: 1 },
  },
  {
    // Server 1 has begun to remove 4, which does not know that, and removes 1 when it leads.
    name: 'removals',
    cluster: { ...options, maxInFlight: 1, voters: [1, 2, 3, 4] },
    servers: [1, 2, 3, 4],
    start: `1:timeout 1<2.PreVoteResponse 1<3.PreVoteResponse 2<1.RequestVoteRequest 3<1.RequestVoteRequest
      1<2.RequestVoteResponse 1<3.RequestVoteResponse 2<1.AppendEntriesRequest 3<1.AppendEntriesRequest 4<1.AppendEntriesRequest
      1<2.AppendEntriesResponse 1<3.AppendEntriesResponse 1:change`,
    hasRepeats: false,
    changes: { 1: { removes: 's4' }, 4: { removes: 's1' } },
    limits: { ...limits, timeout: 2, heartbeat: 0 },
  },
]

/** The codes of events in a text. */
export function codesOf(text: string): string[] {
  return text.split(/\s+/).filter((code) => code !== '')
}

/** The voters that a leader wants, or undefined if it has them or wants no others. */
export function goalOf({ changes }: World, leader: MemberId, present: readonly Server[]): Server[] | undefined {
  const { adds, removes } = changes[leader] ?? {}
  const staying = present.filter(({ incarnation }) => incarnation !== removes)
  const isThere = adds === undefined || present.some(({ incarnation }) => incarnation === adds.incarnation)
  if (isThere && staying.length === present.length) return undefined

  return isThere ? staying : [...staying, adds]
}

function voter(id: MemberId): Server {
  return { incarnation: `s${id}`, id, host: 'localhost', port: 5_000 + id, role: 'voter' }
}
