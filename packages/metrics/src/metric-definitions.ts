import type { ClientUsage } from '@copycat/utils'
import type { DurationMetrics, MemoryMetrics, StatusMetrics } from '@copycat/utils/internal'

/** The definition of a metric, with the names and units of OpenTelemetry. */
export interface Instrument {
  readonly name: string
  /** The UCUM unit: `s` (seconds), `d` (days), `By` (bytes), or the counted thing in braces, such as `{member}`. */
  readonly unit: string
  readonly description: string
  /** The metric's attribute names, in addition to {@link serverAttributes} if a server reports it. */
  readonly attributes: readonly string[]
}

/** A value, and the attributes that {@link Instrument} names. */
export interface Reading {
  readonly value: number
  readonly attributes: Readonly<Record<string, string | number>>
}

/** A gauge that is computed from the status of a server. */
export interface GaugeInstrument extends Instrument {
  read(status: StatusMetrics): readonly Reading[]
}

/** Attributes that name the server: the id of its cluster, and its `memberId`. */
export const serverAttributes = ['copycat.cluster.id', 'copycat.member.id'] as const

/** Histogram bucket bounds in seconds: from a fast fsync to beyond any client's timeout. */
export const bucketBounds: number[] = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10]

const states: readonly StatusMetrics['state'][] = ['starting', 'follower', 'preCandidate', 'candidate', 'leader', 'failed']

/** A gauge with one value for each server. */
function gauge(
  name: string,
  unit: string,
  description: string,
  value: (status: StatusMetrics) => number | boolean | undefined,
): GaugeInstrument {
  const read = (status: StatusMetrics): readonly Reading[] => {
    const known = value(status)
    return known === undefined ? [] : [{ value: Number(known), attributes: {} }]
  }
  return { name, unit, description, attributes: [], read }
}

/** A gauge with one value for each client. */
function clientGauge(
  name: string,
  unit: string,
  description: string,
  value: (use: ClientUsage) => number | undefined,
): GaugeInstrument {
  const read = ({ clients }: StatusMetrics): readonly Reading[] =>
    clients.flatMap((use) => {
      const known = value(use)
      return known === undefined ? [] : [{ value: known, attributes: { 'copycat.client.name': use.client } }]
    })
  return { name, unit, description, attributes: ['copycat.client.name'], read }
}

/** A gauge with one value for each resource that is large or over quota. */
function resourceGauge(
  name: string,
  unit: string,
  description: string,
  value: (resource: MemoryMetrics['resources'][number]) => number | boolean,
): GaugeInstrument {
  const read = ({ memory }: StatusMetrics): readonly Reading[] =>
    (memory?.resources ?? []).map((resource) => ({
      value: Number(value(resource)),
      // The resource table has the path `''`. Give it a name, because Prometheus drops a label whose value is empty.
      attributes: { 'copycat.resource.path': resource.path === '' ? '(table of resources)' : resource.path },
    }))
  return { name, unit, description, attributes: ['copycat.resource.path'], read }
}

export const gauges: readonly GaugeInstrument[] = [
  {
    name: 'copycat.member.state',
    unit: '{member}',
    description: 'State of the member: 1 for its current state, 0 for the others',
    attributes: ['copycat.member.state'],
    read: ({ state }) => states.map((one) => ({ value: Number(one === state), attributes: { 'copycat.member.state': one } })),
  },
  gauge(
    'copycat.member.ready',
    '{member}',
    '1 when the member can serve requests and the cluster can rely on it',
    (s) => s.isReady,
  ),
  gauge('copycat.member.writable', '{member}', '1 when a command submitted now would be committed', (s) => s.canWrite),
  {
    name: 'copycat.member.info',
    unit: '{member}',
    description: 'Always 1, labeled with the Copycat version that the member is running',
    attributes: ['copycat.version'],
    read: ({ version }) => [{ value: 1, attributes: { 'copycat.version': version } }],
  },
  gauge('copycat.certificate.validity', 'd', "Days until the member's certificate expires", (s) => s.certificateDays),
  {
    name: 'copycat.problem.count',
    unit: '{problem}',
    description: "Problems reported by the member's health(), by code",
    attributes: ['error.type'],
    read: ({ problems }) =>
      [...new Set(problems)].map((code) => ({
        value: problems.filter((one) => one === code).length,
        attributes: { 'error.type': code },
      })),
  },
  gauge('copycat.term', '{term}', 'Current term, which increases with each election', (s) => s.term),
  gauge('copycat.log.length', '{entry}', 'Entries in the log, excluding those that are only in a snapshot', (s) => s.logEntries),
  gauge('copycat.log.size', 'By', 'Disk space used by the log, including preallocated space', (s) => s.logBytes),
  gauge('copycat.snapshot.size', 'By', 'Disk space used by snapshots', (s) => s.snapshotBytes),
  gauge(
    'copycat.state.size',
    'By',
    'Upper bound on the size of the replicated state: the newest snapshot plus the log after it',
    (s) => s.stateBytes,
  ),
  gauge('copycat.memory.usage', 'By', 'Memory used by the replicated state', (s) => s.memory?.usedBytes),
  gauge(
    'copycat.memory.limit',
    'By',
    'Memory quota for the state: the memory of the smallest member, or maxStateBytes',
    (s) => s.memory?.quotaBytes,
  ),
  gauge(
    'copycat.memory.over_quota',
    '{alarm}',
    '1 when all resources are over quota, because memory or disks are full',
    (s) => s.memory?.isOverQuota,
  ),
  resourceGauge(
    'copycat.resource.memory.usage',
    'By',
    'Memory used by each resource that takes at least 1 % of the quota, or is over quota',
    (r) => r.sizeBytes,
  ),
  resourceGauge(
    'copycat.resource.over_quota',
    '{alarm}',
    '1 when commands that could grow the resource are being rejected',
    (r) => r.isOverQuota,
  ),
  {
    name: 'copycat.replication.lag',
    unit: '{entry}',
    description: 'On the leader: log entries that another voter does not have yet',
    attributes: ['copycat.peer.id'],
    read: ({ lags = [] }) => lags.map(({ member, entries }) => ({ value: entries, attributes: { 'copycat.peer.id': member } })),
  },
  gauge('copycat.session.count', '{session}', 'Sessions in the cluster', (s) => s.sessions),
  clientGauge(
    'copycat.client.operation.rate',
    '{operation}',
    'Commands and queries per second that a client sends to the member',
    (c) => c.operationsPerSecond,
  ),
  {
    name: 'copycat.session.operation.rate',
    unit: '{operation}',
    description: "Commands and queries per second from each client's three busiest sessions, by self-reported name",
    attributes: ['copycat.client.name', 'copycat.session.name'],
    read: ({ clients }) =>
      clients.flatMap(({ client, busiest }) =>
        [...new Set(busiest.map(({ name }) => name))].map((name) => ({
          value: busiest.reduce((sum, session) => sum + (session.name === name ? session.operationsPerSecond : 0), 0),
          attributes: { 'copycat.client.name': client, 'copycat.session.name': name },
        })),
      ),
  },
  clientGauge(
    'copycat.client.operation.limit',
    '{operation}',
    'Commands and queries per second that a client may send to the member, if an operator has limited it',
    (c) => c.limits.maxOperationsPerSecond,
  ),
  clientGauge('copycat.client.connection.count', '{connection}', 'Connections from a client to the member', (c) => c.connections),
  clientGauge('copycat.client.session.count', '{session}', 'Sessions that a client has open', (c) => c.sessions.used),
  clientGauge(
    'copycat.client.session.limit',
    '{session}',
    'Sessions that a client is currently allowed',
    (c) => c.sessions.limit,
  ),
  clientGauge('copycat.client.result.usage', 'By', 'Results that a client has not acknowledged', (c) => c.resultBytes.used),
  clientGauge('copycat.client.result.limit', 'By', 'Results that may currently be kept for a client', (c) => c.resultBytes.limit),
  clientGauge('copycat.client.event.usage', 'By', 'Events that a client has not acknowledged', (c) => c.eventBytes.used),
  clientGauge('copycat.client.event.limit', 'By', 'Events that may currently be kept for a client', (c) => c.eventBytes.limit),
  {
    name: 'copycat.resource.count',
    unit: '{resource}',
    description: 'Resources of a type that reports stats',
    attributes: ['copycat.resource.type'],
    read: ({ resourceTypes }) =>
      resourceTypes.map(({ type, count }) => ({ value: count, attributes: { 'copycat.resource.type': type } })),
  },
  {
    name: 'copycat.resource.stat',
    unit: '{item}',
    description: 'Counts reported by a resource, such as the number of ready items in a queue',
    attributes: ['copycat.resource.type', 'copycat.resource.path', 'copycat.stat'],
    read: ({ resourceTypes }) =>
      resourceTypes.flatMap(({ type, resources }) =>
        resources.flatMap(({ path, stats }) =>
          Object.entries(stats).map(([stat, value]) => ({
            value,
            attributes: { 'copycat.resource.type': type, 'copycat.resource.path': path, 'copycat.stat': stat },
          })),
        ),
      ),
  },
  gauge(
    'copycat.command.queue.length',
    '{command}',
    'On the leader: commands that have not been answered yet',
    (s) => s.waitingCommands,
  ),
  gauge(
    'copycat.command.queue.size',
    'By',
    'On the leader: bytes of commands that have not been answered yet',
    (s) => s.waitingBytes,
  ),
  gauge('copycat.apply.queue.length', '{entry}', 'Entries that are committed but not yet applied', (s) => s.unappliedEntries),
]

export const leaderChanges: Instrument = {
  name: 'copycat.leader.changes',
  unit: '{change}',
  description: 'Terms in which the member has learned of a leader',
  attributes: [],
}

export const refusals: Instrument = {
  name: 'copycat.request.refusals',
  unit: '{request}',
  description: 'Client requests that the member rejected as a whole, by code',
  attributes: ['error.type'],
}

export const durations: Readonly<Record<DurationMetrics, Instrument>> = {
  commit: {
    name: 'copycat.commit.duration',
    unit: 's',
    description: 'On the leader: time from adding commands to its log until a majority has them',
    attributes: [],
  },
  apply: {
    name: 'copycat.apply.duration',
    unit: 's',
    description: 'Time from learning that entries are committed until they are applied',
    attributes: [],
  },
  sync: {
    name: 'copycat.sync.duration',
    unit: 's',
    description: 'Time from handing data to the disk until it is durable',
    attributes: [],
  },
  eventLoopDelay: {
    name: 'copycat.event_loop.delay',
    unit: 's',
    description: "How late a timer fires in the server's thread, sampled about eight times a second",
    attributes: [],
  },
}

/** Workers report it, so it names no server. */
export const attemptDuration: Instrument = {
  name: 'copycat.job.attempt.duration',
  unit: 's',
  description: "Time that this process's workers spend on an attempt of a job, by queue and outcome",
  attributes: ['copycat.resource.path', 'copycat.job.outcome'],
}

/** Bucket bounds for {@link attemptDuration} in seconds: from a quick request to an hour's work. */
export const attemptBucketBounds: number[] = [0.01, 0.03, 0.1, 0.3, 1, 3, 10, 30, 100, 300, 1_000, 3_600]
