import type { Server } from '@copycat/consensus/testing'

/** Begins the names of private fields in the bundle of the explorer, where they are public. */
export const privatePrefix = 'private_'

/** In milliseconds of a server's clock, which a world moves on only when it must. Nothing depends on what is longer ago. */
export const electionTimeout = 2

/** Fields that decide nothing that a server does later. */
const ignored: ReadonlySet<string> = new Set([
  // What never changes, or only looks back.
  'cluster',
  'options',
  'trace',
  'history',
  'effects',
  'installs',
  'applied',
  'invariants',
  'freshness',
  // Set by each step before it is used.
  'now',
  // The same facts as in other fields.
  'followerOf',
  'voters',
  // Between two events, everything is durable.
  'hardStatePersist',
  'candidacyPersist',
  'durableId',
  'lastId',
  'epoch',
  // No world has reads.
  'reads',
  'confirmedRound',
  'confirmedAt',
  'readReady',
  // Every server has all that it has stored, so nobody has to be reminded of anything.
  'acknowledged',
  'lostEnd',
  'pendingReports',
  // A leader's clock hardly moves, so its followers always learn a new commit index at once.
  'clientWaitingUntil',
])

/** Monotonic times: only their distance from now counts. */
const times: ReadonlySet<string> = new Set([
  'leaderHeardAt',
  'heartbeatDue',
  'quorumDue',
  'deadline',
  'notBefore',
  'heardAt',
  'contactAt',
  'startedAt',
  'until',
  'leaseUntil',
])

/** What counts of a field, by its name in the bundle. */
const parts: Map<string, 'nothing' | 'distance' | 'value'> = new Map()

/**
 * Two states of a server have the same text only if the server does the same in both, whatever comes. The text has all fields of
 * all objects, also private ones, so that a new field of the core counts by itself.
 */
export function keyOf(server: Server): string {
  return textOf(server, server.cluster.now)
}

function textOf(value: unknown, now: number): string {
  if (typeof value === 'string') return value
  if (typeof value !== 'object' || value === null) return typeof value === 'function' ? '' : String(value)
  if (value instanceof Set)
    return `[${Array.from(value, (item) => textOf(item, now))
      .sort()
      .join()}]`

  if (value instanceof Map || value instanceof Float64Array || Array.isArray(value))
    return `[${Array.from(value as Iterable<unknown>, (item) => textOf(item, now)).join()}]`

  let text = '{'
  for (const name in value) {
    const part = parts.get(name) ?? learn(name)
    if (part === 'nothing') continue

    const field = (value as Readonly<Record<string, unknown>>)[name]
    text += part === 'value' ? textOf(field, now) : Math.max((field as number) - now, -electionTimeout)
    text += ','
  }

  return `${text}}`
}

function learn(name: string): 'nothing' | 'distance' | 'value' {
  const plain = name.startsWith(privatePrefix) ? name.slice(privatePrefix.length) : name
  const part = ignored.has(plain) ? 'nothing' : times.has(plain) ? 'distance' : 'value'
  parts.set(name, part)
  return part
}
