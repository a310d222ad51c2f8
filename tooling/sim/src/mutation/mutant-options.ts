import {
  type FaultClass,
  type RunOptions,
  drawOptions,
  lastingFaultClasses,
  messageFaultClasses,
  passivation,
  streamFaultClasses,
  withRestores,
} from '../simulator/index.ts'
import type { FaultHint } from '../../mutants/mutant.ts'

/** What a hint asks for: faults that every run has, and options of the run. */
interface Emphasis {
  readonly faults?: readonly FaultClass[]
  readonly shape?: Partial<RunOptions>
}

const emphases: Readonly<Record<FaultHint, Emphasis>> = {
  upgrade: {},
  restores: {},
  crash: { faults: ['kill', 'killInside', 'killAll'] },
  'power-loss': { faults: ['powerCut', 'powerCutAll'] },
  restart: { faults: ['kill', 'powerCut'] },
  'wiped-disk': { faults: ['wipedDisk'] },
  'old-copies': {
    faults: ['kill'],
    shape: { healing: 'oldCopy', faultMillis: 5_000, partlyHealedMillis: 18_000, healedMillis: 46_000 },
  },
  partition: { faults: ['partition', 'oneWayCut'] },
  delay: { faults: ['latency', 'clog', 'swizzleClog'] },
  duplicates: { faults: ['duplicate'], shape: { depth: 'message' } },
  replays: { faults: ['replay'], shape: { depth: 'message' } },
  'stalled-process': { faults: ['stall', 'pause'] },
  'slow-disk': { faults: ['slowDisk', 'diskHang'] },
  'sync-error': { faults: ['syncError'] },
  'full-disk': { faults: ['noSpace'] },
  'full-disks': { faults: ['fullDisks'], shape: { always: ['snapshot-policy.small-log'] } },
  'bit-rot': { faults: ['bitRot'] },
  'torn-writes': { faults: ['powerCut', 'powerCutAll'] },
  'corrupted-streams': { faults: ['corruptChunk'], shape: { depth: 'stream' } },
  'half-open': { faults: ['silentBreak'] },
  'contested-elections': { faults: ['flapping', 'reset'], shape: { servers: 4, electionTimeout: 150, heartbeatInterval: 45 } },
  'small-segments': { shape: { maxSegmentSize: 2_048 } },
  truncations: {
    faults: ['partition', 'kill'],
    shape: { electionTimeout: 150, heartbeatInterval: 45, clients: 4, loops: 3, burst: 4, thinkMillis: 300 },
  },
  'clock-offsets': { faults: ['wallJump', 'maxClockDriftRatio'] },
  'expiring-sessions': { faults: ['clientPause', 'clientCut'], shape: { sessionTimeout: 1_500 } },
  'pipelined-commands': { shape: { loops: 2, burst: 8, thinkMillis: 300 } },
  'clients-on-followers': { shape: { clients: 6 } },
  'deposed-leaders': { faults: ['deposedLeader'], shape: { clients: 4, loops: 4, burst: 3, thinkMillis: 400 } },
  'hung-leaders': { faults: ['hungLeader'], shape: { clients: 4, loops: 4, burst: 3, thinkMillis: 400 } },
  'slow-handovers': { faults: ['slowHandover'] },
  'late-answers': { faults: ['lateAnswers'] },
  'slow-network': { faults: ['latency'] },
  'many-clients': { shape: { clients: 8, loops: 1, burst: 1, thinkMillis: 200 } },
  // A read waits for the earlier commands of its session, which a deposed leader never finishes. So there are many sessions with
  // one call at a time.
  'single-calls': { shape: { clients: 24, loops: 1, burst: 1, thinkMillis: 1_000 } },
  'three-servers': { shape: { servers: 3 } },
  'muted-leaders': { faults: ['mutedLeader'] },
  'crashes-at-truncations': { faults: ['crashAtTruncation'] },
  'crashes-at-votes': { faults: ['crashAtVote'] },
  'many-loops': { shape: { clients: 3, loops: 12, burst: 1, thinkMillis: 1_500, maxInFlight: 1_024 } },
  'small-cache': { shape: { cacheBytes: 1 } },
  'patient-elections': { shape: { electionTimeout: 1_000, heartbeatInterval: 300 } },
  'hasty-elections': { shape: { electionTimeout: 150, heartbeatInterval: 45 } },
  'expiring-clients': { faults: ['clientPause', 'clientCut'] },
  'short-sessions': { shape: { sessionTimeout: 400 } },
  'recovering-clients': { shape: { recovery: 'recover' } },
  leases: { faults: ['leaseSwitch'], shape: { readLevels: 'all', clients: 4, loops: 6, burst: 1, thinkMillis: 80 } },
  'five-servers': { shape: { servers: 5 } },
  // A lease that is too long shows only in reads at a leader that is cut off, in its last milliseconds.
  'eager-readers': { shape: { clients: 10, loops: 1, thinkMillis: 20 } },
  'drifting-leaders': { faults: ['driftedLeader'] },
  transfers: { faults: ['transfer'] },
  'weak-reads': { shape: { readLevels: 'all' } },
  'lost-messages': { faults: ['loss'], shape: { depth: 'message' } },
  events: { shape: { hasEvents: true } },
  'few-events': { shape: { maxEventsPerSession: 6 } },
  // Many calls of a session wait at a time, and of two events the first is dropped. A session outlives a cut that is so long.
  'dropped-events': { shape: { maxEventsPerSession: 1, sessionTimeout: 5_000, loops: 5, thinkMillis: 100 } },
  resources: { shape: { profile: 'resources', sessionTimeout: 1_500, healedMillis: 24_000 } },
  defined: {},
  'returning-leaders': {},
  jobs: {},
  bullmq: {},
  quiet: {},
  edits: {},
  quotas: {},
  listeners: {},
  transactions: { shape: { profile: 'transactions', sessionTimeout: 1_500, healedMillis: 24_000, loops: 1, thinkMillis: 600 } },
  passivation: { shape: { always: [passivation] } },
  // Segments are cut from the log as a whole, and only a server that was away needs a snapshot.
  snapshots: {
    faults: ['laggard', 'partition', 'kill'],
    shape: { maxSegmentSize: 2_048, always: ['snapshot-policy.small-log'] },
  },
  'slow-installs': {
    faults: ['laggard', 'partition', 'kill'],
    shape: { maxSegmentSize: 2_048, always: ['snapshot-policy.small-log', 'raft-node.slow-install'] },
  },
  members: { faults: ['memberChange'], shape: { joiners: 0 } },
  growth: { faults: ['kill'], shape: { joiners: 2 } },
  'client-timeouts': { faults: ['clientCut', 'slowDisk'], shape: { requestTimeout: 800 } },
}

/** How often per minute the faults of a hint happen: every short run has them. */
const emphasizedRate = 30

/** They would overlap all the time otherwise, because they last so long. */
const rateOfLongOnes: Readonly<Partial<Record<FaultClass, number>>> = { laggard: 12, fullDisks: 12 }

/** Other faults happen so many times as often as in a long run. */
const hurry = 2

/**
 * Options of a run for the search for mutants. The run has what the hints ask for, and is short, because the search makes
 * thousands of runs. Mutants with the same hints have the same runs, and so has the control, which shows that nothing else fails.
 */
export function mutantOptions(seed: number, hints: readonly FaultHint[]): RunOptions {
  // The runs of these profiles are short as they are.
  if (hints.includes('upgrade')) return drawOptions(seed, 'upgrade')
  if (hints.includes('edits')) return drawOptions(seed, 'edits')
  if (hints.includes('returning-leaders')) return withReturningLeaders(drawOptions(seed, 'defined'))
  if (hints.includes('defined')) return drawOptions(seed, 'defined')

  if (hints.includes('jobs')) return drawOptions(seed, 'jobs')
  if (hints.includes('bullmq')) return drawOptions(seed, 'bullmq')
  if (hints.includes('quiet')) return drawOptions(seed, 'quiet')
  if (hints.includes('quotas')) return drawOptions(seed, 'quotas')
  if (hints.includes('listeners')) return drawOptions(seed, 'listeners')
  if (hints.includes('restores')) return withRestores(drawOptions(seed, 'upgrade'))

  const drawn = drawOptions(seed, 'default')
  const shape = Object.assign({}, ...hints.map((hint) => emphases[hint].shape ?? {})) as Partial<RunOptions>
  const depth = shape.depth ?? drawn.depth
  const emphasized = hints.flatMap((hint) => emphases[hint].faults ?? [])

  // Three of four runs have these faults only: among many other faults, a special sequence of events hardly ever happens.
  const others = seed % 4 === 0 || emphasized.length === 0 ? drawn.faults : []

  // Where voters come and go, the fault atlas does not know how many of them may be corrupt.
  const allowsCorruption = shape.joiners === undefined
  const faults = [...new Set([...others, ...emphasized])].filter(
    (fault) => isPossible(fault, depth) && (allowsCorruption || !lastingFaultClasses.has(fault)),
  )
  const rates = Object.fromEntries(
    faults.map((fault) => [
      fault,
      emphasized.includes(fault) ? (rateOfLongOnes[fault] ?? emphasizedRate) : (drawn.rates[fault] ?? 1) * hurry,
    ]),
  )

  return {
    ...drawn,
    servers: Math.max(3, drawn.servers),
    clients: Math.min(4, drawn.clients),
    loops: 2,
    thinkMillis: 200,
    faultFreeMillis: 2_000,
    faultMillis: 20_000,
    healedMillis: 18_000,
    healing: 'all',
    ...shape,
    depth,
    faults,
    rates,
  }
}

/** Leaders are deposed with writes in flight and lead again later, without a restart that would clear their memory. */
function withReturningLeaders(options: RunOptions): RunOptions {
  const rates = { mutedLeader: emphasizedRate, transfer: emphasizedRate }
  return { ...options, faults: ['mutedLeader', 'transfer'], rates, thinkMillis: 300 }
}

function isPossible(fault: FaultClass, depth: RunOptions['depth']): boolean {
  return !(depth === 'message' ? streamFaultClasses : messageFaultClasses).has(fault)
}

/** Key of a set of hints in any order: mutants with the same key share their control runs. */
export function hintsKey(hints: readonly FaultHint[] = []): string {
  return [...hints].sort().join(' ')
}
