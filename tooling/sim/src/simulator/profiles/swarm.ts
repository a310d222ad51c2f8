import { copycatCode } from '@copycat/state-machine/runtime'
import { SeededRandom } from '../../env/index.ts'
import {
  type FaultClass,
  faultClasses,
  lastingFaultClasses,
  messageFaultClasses,
  streamFaultClasses,
} from '../faults/fault-classes.ts'
import type { ProfileName, RunOptions } from '../faults/run-options.ts'
import { diskOptions, snapshotOptions } from './storage-profiles.ts'
import { editsOptions } from './edits-profile.ts'
import { jobsOptions, workerOptions } from './jobs-profile.ts'
import { listenersOptions } from './listeners-profile.ts'
import { quietOptions } from './quiet-profile.ts'
import { quotasOptions } from './quotas-profile.ts'
import { withRevisions } from './revisions.ts'
import { passivation } from '../marked-places.ts'
import { definedOptions, transactionsOptions } from './transactions-profile.ts'
import { upgradeOptions } from './upgrade-profile.ts'

/** Classes with short faults, which may therefore happen more often. */
const brief: ReadonlySet<FaultClass> = new Set([
  'stall',
  'reset',
  'silentBreak',
  'clientCut',
  'oneWayCut',
  'clog',
  'clientPause',
  'wallJump',
  'maxClockDriftRatio',
  'latency',
  'slowTurns',
  'slowDisk',
])

/** Corruption faults that `FaultAtlas` rarely permits, so they are drawn more often. A repeated name has a higher chance. */
const rareCorruption: readonly FaultClass[] = [
  'misdirectedWrite',
  'misdirectedWrite',
  'misdirectedWrite',
  'resurrectedFile',
  'lostFile',
]

/** In every fourth run of these profiles, members passivate idle resources at random. */
const passivatingProfiles: ReadonlySet<ProfileName> = new Set(['resources', 'transactions', 'defined', 'jobs'])

/**
 * Draws the options of a run: first which classes of faults exist, then how often they happen, then the size of the cluster and
 * the load. Source: swarm testing (Groce and others, 2012).
 */
export function drawOptions(seed: number, profile: ProfileName): RunOptions {
  const options = withRevisions(drawProfile(seed, profile))

  // Runs have too few resources for a member to passivate one by itself while it is in use.
  const passivates = passivatingProfiles.has(profile) && seed % 4 === 3
  return passivates ? { ...options, always: [...options.always, passivation] } : options
}

function drawProfile(seed: number, profile: ProfileName): RunOptions {
  if (profile === 'upgrade') return upgradeOptions(drawAll(seed, 'resources'), SeededRandom.of(seed, 'swarm-upgrade'))
  if (profile === 'transactions')
    return transactionsOptions(drawAll(seed, 'resources'), SeededRandom.of(seed, 'swarm-transactions'))
  if (profile === 'defined') return definedOptions(drawAll(seed, 'resources'), SeededRandom.of(seed, 'swarm-defined'))
  if (profile === 'jobs') return jobsOptions(drawAll(seed, 'resources'), SeededRandom.of(seed, 'swarm-jobs'))
  if (profile === 'bullmq')
    return { ...workerOptions(drawAll(seed, 'resources'), SeededRandom.of(seed, 'swarm-bullmq')), profile }
  if (profile === 'quotas') return quotasOptions(drawAll(seed, 'resources'), SeededRandom.of(seed, 'swarm-quotas'))

  const drawn = drawAll(seed, profile)
  if (profile === 'edits') return editsOptions(drawn, SeededRandom.of(seed, 'swarm-edits'))
  if (profile === 'expiry') return expiryOptions(drawn)
  if (profile === 'quiet') return quietOptions(drawn, SeededRandom.of(seed, 'swarm-quiet'))
  if (profile === 'listeners') return listenersOptions(drawn, SeededRandom.of(seed, 'swarm-listeners'))
  if (profile === 'snapshots') return snapshotOptions(drawn, SeededRandom.of(seed, 'swarm-snapshots'))
  if (profile === 'disk') return withOldCopy(diskOptions(drawn, SeededRandom.of(seed, 'swarm-disk')))

  if (profile === 'membership') return membershipOptions(drawn, SeededRandom.of(seed, 'swarm-membership'))
  if (profile === 'appliance') return applianceOptions(drawn, SeededRandom.of(seed, 'swarm-appliance'))
  if (profile === 'sick') return sickOptions(drawn, SeededRandom.of(seed, 'swarm-sick'))
  if (profile === 'partial') return partialOptions(drawn, SeededRandom.of(seed, 'swarm-partial'))
  if (profile === 'sessions' || profile === 'events') return withRareThings(withEndedSessions(drawn))
  if (profile === 'reads' || profile === 'overload' || profile === 'resources') return withRareThings(drawn)

  // Without this, only one in some hundred runs has a leader that cannot read the entries which a follower needs.
  const isUnreadable = profile === 'default' && seed % 16 === 9 && drawn.servers >= 3
  return isUnreadable ? withUnreadableLog(drawn, SeededRandom.of(seed, 'swarm-unreadable')) : drawn
}

/** Disks stall for longer than a session lasts, so that expiries meet commands and renewals in the log. */
function expiryOptions(options: RunOptions): RunOptions {
  return {
    ...options,
    // With two servers, each stalled disk holds up the log.
    servers: 2,
    clients: 3,
    loops: 3,
    burst: 1,
    thinkMillis: 400,
    sessionTimeout: 400,
    faults: ['clientPause', 'slowDisk', 'diskHang'],
    rates: { clientPause: 60, slowDisk: 60, diskHang: 40 },
    healing: 'all',
  }
}

/** Default timeouts and a short phase with faults, followed by the scenarios of `faults/appliance.ts`. */
function applianceOptions(options: RunOptions, random: SeededRandom): RunOptions {
  return {
    ...options,
    servers: random.pick([3, 3, 3, 5]),
    electionTimeout: 500,
    heartbeatInterval: 150,
    sessionTimeout: 5_000,
    requestTimeout: 5_000,
    // A new segment costs several syncs, so tiny ones would stand for a much slower disk.
    maxSegmentSize: 1_048_576,
    faults: options.faults.filter((fault) => !lastingFaultClasses.has(fault)),
    faultMillis: 10_000,
    healing: 'appliance',
    partlyHealedMillis: 85_000,
    healedMillis: 103_000,
  }
}

/** As {@link applianceOptions}, but followed by the scenarios of `faults/sick-members.ts`. */
function sickOptions(options: RunOptions, random: SeededRandom): RunOptions {
  return {
    ...applianceOptions(options, random),
    // The log must need new files during a shortage.
    maxSegmentSize: 2_048,
    // A member stops if it cannot read the entries that it has to apply itself.
    cacheBytes: 1_048_576,
    always: random.chance(1, 2) ? ['snapshot-policy.small-log'] : [],
    healing: 'sick',
    partlyHealedMillis: 86_000,
    healedMillis: 104_000,
  }
}

/** In a third of the runs, a member comes back with an old copy of its disk when all faults are over. */
function withOldCopy(options: RunOptions): RunOptions {
  const random = SeededRandom.of(options.seed, 'swarm-old-copy', options.profile)
  if (options.servers < 3 || !random.chance(1, 3)) return options

  const faults = options.faults.filter((fault) => !lastingFaultClasses.has(fault))
  return { ...options, faults, healing: 'oldCopy', partlyHealedMillis: 18_000, healedMillis: 46_000 }
}

type Shape = Pick<RunOptions, 'servers' | 'clients' | 'loops' | 'thinkMillis' | 'burst'>

/** The size of the cluster and of its load. */
function drawShape(profile: ProfileName, random: SeededRandom): Shape {
  switch (profile) {
    case 'speed':
      return { servers: 5, clients: 10, loops: 1, thinkMillis: 2_500, burst: 16 }
    case 'overload':
      return {
        servers: random.pick([3, 3, 5]),
        ...random.pick([
          { clients: 8, loops: 2 },
          { clients: 4, loops: 4 },
        ]),
        thinkMillis: 300,
        burst: 1,
      }
    case 'sessions':
      return {
        servers: random.pick([1, 3, 3, 5]),
        clients: random.between(4, 12),
        loops: random.between(1, 2),
        thinkMillis: random.pick([200, 500, 1_500]),
        burst: random.pick([1, 1, 3]),
      }
    case 'resources':
      return {
        servers: random.pick([1, 3, 3, 3, 5]),
        clients: random.between(2, 6),
        loops: random.between(1, 2),
        thinkMillis: random.pick([100, 300, 600]),
        burst: 1,
      }
    default:
      return { servers: random.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 7]), ...drawLoad(random) }
  }
}

function drawSessionTimeout(profile: ProfileName, random: SeededRandom): number {
  if (profile === 'sessions') return random.pick([1_000, 1_500, 2_500])
  if (profile === 'resources') return random.pick([1_500, 2_500, 5_000])
  return random.pick([1_500, 5_000, 5_000, 10_000])
}

function drawAll(seed: number, profile: ProfileName): RunOptions {
  const random = SeededRandom.of(seed, 'swarm', profile)
  const depth = profile === 'stream' || (profile !== 'speed' && random.chance(1, 10)) ? 'stream' : 'message'
  const electionTimeout = random.pick([300, 500, 500, 500, 1_000])
  const shape = drawShape(profile, random)

  const faults =
    profile === 'overload'
      ? drawFaults(profile, depth, random).filter((fault) => !lastingFaultClasses.has(fault))
      : drawFaults(profile, depth, random)
  if (profile === 'reads') addReadFaults(faults, seed)
  if (profile === 'sessions' || profile === 'resources') addSessionFaults(faults)
  if (profile === 'events' || profile === 'resources') addEventFaults(faults)

  return {
    seed,
    profile,
    ...shape,
    depth,
    electionTimeout,
    heartbeatInterval: Math.floor((electionTimeout * 3) / 10),
    sessionTimeout: drawSessionTimeout(profile, random),
    requestTimeout: random.pick([800, 2_000, 5_000]),
    maxInFlight: random.pick([2, 1_024, 1_024, 1_024]),
    maxSegmentSize: profile === 'speed' ? 65_536 : random.logBetween(2_048, 65_536),
    cacheBytes: random.chance(1, 4) ? random.logBetween(1, 4_096) : 1_048_576,
    faultMillis: profile === 'long' ? 600_000 : 60_000,
    healedMillis: 30_000,
    joiners: 0,
    partlyHealedMillis: 12_000,
    faultFreeMillis: random.chance(1, 5) ? 0 : 3_000,
    healing: shape.servers < 3 ? 'all' : random.pick(['all', 'all', 'core', 'partial']),
    faults,
    rates: Object.fromEntries(faults.map((fault) => [fault, rateOf(fault, random) + moreOf(fault, profile)])),
    recovery: (profile === 'sessions' || profile === 'resources') && seed % 2 === 1 ? 'recover' : 'close',
    hasPriorities: random.chance(1, 4),
    readLevels: profile === 'reads' || (profile === 'sessions' && seed % 4 === 1) ? 'all' : 'strongest',
    ...drawEvents(seed, profile),
    overload: undefined,
    maxPendingCommands: 65_536,
    always: [],
    library: copycatCode.revision,
    ...(profile === 'overload' ? drawOverload(random) : {}),
    ...(profile === 'resources' ? longHealing : {}),
  }
}

/**
 * Phase durations for runs with resources, which need longer to settle after the faults: locks must time out, and queues drain.
 */
const longHealing: Partial<RunOptions> = { faultMillis: 40_000, healedMillis: 34_000, healing: 'all' }

/**
 * Draws the options of an overload. For 14 seconds, clients submit far more than the servers can handle. Before that, a phase
 * without faults shows the usual rate. No server is corrupt at the end, so a slow recovery would be a bug.
 */
function drawOverload(random: SeededRandom): Partial<RunOptions> {
  const factor = random.pick([6, 12, 24])
  return {
    faultFreeMillis: 12_000,
    faultMillis: 26_000,
    healedMillis: 34_000,
    healing: 'all',
    maxInFlight: random.pick([2, 1_024]),
    sessionTimeout: random.pick([1_000, 2_000, 5_000]),
    overload: { fromMillis: 12_000, untilMillis: 26_000, factor, maxQueueDelay: random.pick([200, 2_000]) },
    maxPendingCommands: random.pick([12, 24, 48]),
  }
}

/** Options of profile `membership`: an operator constantly changes the members, while servers crash and connections break. */
function membershipOptions(options: RunOptions, random: SeededRandom): RunOptions {
  const servers = random.pick([1, 3, 3, 4, 5])
  const faults = options.faults.filter((fault) => !lastingFaultClasses.has(fault))

  // With even seeds, extra servers join by being started with a longer member list.
  const shape = { servers, joiners: random.between(1, 3) * (1 - (options.seed % 2)), faults, healing: 'all' } as const
  const changing = withFault({ ...options, ...shape }, 'kill', random.between(6, 12))
  const busy = withFault(changing, 'memberChange', random.between(12, 30))

  // Without permanent corruption, recovery from a half-done log truncation is only tested if a crash is aimed at the truncation.
  return options.seed % 4 === 3 ? withCrashesAtTruncation(busy) : busy
}

/**
 * A part of the cluster stays broken for half a minute after a short phase with any faults. Disks get no permanent corruption,
 * because their members would be missing from the majority too.
 */
function partialOptions(options: RunOptions, random: SeededRandom): RunOptions {
  const faults = options.faults.filter((fault) => !lastingFaultClasses.has(fault))
  const short = {
    ...options,
    servers: random.pick([3, 3, 4, 5, 5, 7]),
    faults,
    // Triple the rates, so that the 20 seconds with faults have as many faults as other runs have in a minute.
    rates: Object.fromEntries(faults.map((fault) => [fault, 3 * options.rates[fault]!])),
    faultMillis: 20_000,
    healing: 'partial',
    partlyHealedMillis: 45_000,
    healedMillis: 63_000,
  } as const

  // These runs have no permanent corruption, so add targeted faults for unreadable log entries and for half-done truncations.
  if (options.seed % 4 === 1) return withFault({ ...short, cacheBytes: 1 }, 'unreadableLog', 72)
  if (options.seed % 4 > 1) return withCrashesAtTruncation(short)

  // Sessions end while their commands are on the way, or are renewed just before that.
  return withFault(withFault({ ...short, sessionTimeout: 1_000 }, 'endSession', 90), 'clientPause', 60)
}

/** Adds faults so that deposed leaders often have to truncate their logs, and may crash right after that. */
function withCrashesAtTruncation(options: RunOptions): RunOptions {
  const perMinute = (40 * 60_000) / options.faultMillis
  return withFault(withFault(options, 'deposedLeader', perMinute), 'crashAtTruncation', perMinute)
}

/**
 * Draws the load: a few busy clients or many calm ones. The number of concurrent operations stays small enough to check their
 * history.
 */
function drawLoad(random: SeededRandom): Pick<RunOptions, 'clients' | 'loops' | 'thinkMillis' | 'burst'> {
  const clients = random.logBetween(1, 12)
  const loops = random.between(1, clients > 6 ? 1 : 3)
  const burst = random.pick([1, 1, 3, 6])
  return { clients, loops, burst, thinkMillis: Math.min(4_000, Math.round(clients * loops * burst * random.pick([30, 60, 120]))) }
}

function drawFaults(profile: ProfileName, depth: RunOptions['depth'], random: SeededRandom): FaultClass[] {
  // Only a few members may suffer permanent corruption. If all of these classes existed at once, the frequent classes would use
  // up that allowance before the rare ones occur.
  const onlyCorruption = random.chance(2, 3) ? random.pick([...lastingFaultClasses, ...rareCorruption]) : undefined
  return faultClasses.filter((fault) => {
    const isDrawn = random.chance(1, 2) || fault === onlyCorruption
    if (onlyCorruption !== undefined && lastingFaultClasses.has(fault) && fault !== onlyCorruption) return false
    if (depth === 'message' ? streamFaultClasses.has(fault) : messageFaultClasses.has(fault)) return false
    if (profile === 'lite') return fault === 'kill' || fault === 'killInside' || fault === 'killAll'

    // Runs with byte streams exist to test these faults, so they have all of them.
    return isDrawn || (depth === 'stream' && streamFaultClasses.has(fault))
  })
}

/**
 * Adds the faults that matter for reads: clock drift, pauses and leadership transfers. Every other run also switches leader
 * leases.
 */
function addReadFaults(faults: FaultClass[], seed: number): void {
  for (const fault of ['maxClockDriftRatio', 'wallJump', 'stall', 'pause', 'transfer'] as const)
    if (!faults.includes(fault)) faults.push(fault)
  if (seed % 2 === 0) faults.push('leaseSwitch')
}

/** Adds the faults that matter for events: servers and connections that end, and clients that are paused. */
function addEventFaults(faults: FaultClass[]): void {
  for (const fault of ['kill', 'clientPause', 'clientCut', 'reset', 'clog'] as const)
    if (!faults.includes(fault)) faults.push(fault)
}

/**
 * Draws whether clients subscribe to events. Events slow the simulation, so outside their own profile only some runs have them.
 * Uses its own random numbers, so that the other options do not change.
 */
function drawEvents(seed: number, profile: ProfileName): Pick<RunOptions, 'hasEvents' | 'maxEventsPerSession'> {
  const random = SeededRandom.of(seed, 'swarm-events', profile)
  const hasEvents = profile === 'events' || (profile !== 'speed' && random.chance(1, 4))
  if (random.chance(1, 3)) return { hasEvents, maxEventsPerSession: random.logBetween(2, 20) }

  // At this limit, the publishers of a topic have to wait for its listeners.
  return { hasEvents, maxEventsPerSession: profile === 'resources' && random.chance(1, 2) ? 64 : 16_384 }
}

/**
 * Adds the faults that matter for sessions: clients that are paused, cut off or ended for about the session timeout, and clocks
 * that drift or jump.
 */
function addSessionFaults(faults: FaultClass[]): void {
  for (const fault of ['clientPause', 'clientCut', 'clientKill', 'maxClockDriftRatio', 'wallJump', 'stall', 'pause'] as const)
    if (!faults.includes(fault)) faults.push(fault)
}

/** Lets an operator end sessions in three of four runs. Uses its own random numbers, so that the other options do not change. */
function withEndedSessions(options: RunOptions): RunOptions {
  const random = SeededRandom.of(options.seed, 'swarm-operator', options.profile)
  if (random.chance(1, 4)) return options
  return withFault(options, 'endSession', random.logBetween(4, 16))
}

/**
 * Additional faults per minute in runs with an overload, because their phase with faults has only 13 seconds. Classes that often
 * fail to happen get more: most hosts have no connection that could break, few runs have byte streams, and a server that should
 * end at its next effect may end earlier.
 */
const moreInOverload: Readonly<Partial<Record<FaultClass, number>>> = {
  buggify: 12,
  garbage: 20,
  reset: 12,
  silentBreak: 14,
  shortWrite: 12,
  noSpace: 8,
  killInside: 10,
}

function moreOf(fault: FaultClass, profile: ProfileName): number {
  return profile === 'overload' ? (moreInOverload[fault] ?? 6) : 0
}

/**
 * Gives some runs special options for situations that random options almost never produce. Uses its own random numbers, so that
 * the other options do not change.
 */
function withRareThings(options: RunOptions): RunOptions {
  const random = SeededRandom.of(options.seed, 'swarm-rare', options.profile)
  if (options.servers < 3) return options

  const which = random.integer(16)
  if (options.overload !== undefined) {
    if (which < 6) return withUnreadableLog(options, random)
    if (which < 12) return withManyEnds(options, random)
    return which < 14
      ? withFault({ ...options, maxInFlight: 1_024, overload: { ...options.overload, factor: 24 } }, 'buggify', 36)
      : options
  }

  const corrupt = withOneCorruption(options, random)

  // These runs publish few session events, so make `buggify` fire more often, and let some clients get several events at once.
  if (options.profile === 'resources' && which >= 12)
    return withFault({ ...corrupt, ...(which >= 14 ? { clients: 2, loops: 6 } : {}) }, 'buggify', random.between(36, 60))
  if (which < 2) return withUnreadableLog(corrupt, random)
  if (which === 2) return withFullBlocks(corrupt, random)
  if (which < 5 && options.profile === 'reads') return withManyEnds(corrupt, random)
  if (which >= 6) return corrupt
  if (options.profile === 'sessions') return withNewSessionsAtOldLeaders(corrupt, random)

  return options.profile === 'events' ? withTransfersDuringReads(corrupt, random) : corrupt
}

/**
 * Usually reduces a run's classes of permanent corruption to one. Otherwise `FaultAtlas` would rarely allow an older disk or a
 * resurrected file.
 */
function withOneCorruption(options: RunOptions, random: SeededRandom): RunOptions {
  const faults = options.faults.filter((fault) => !lastingFaultClasses.has(fault))
  if (options.faults.length - faults.length < 2 || random.chance(1, 4)) return options

  const corruption = random.pick([
    'staleDisk',
    'staleDisk',
    'staleDisk',
    'misdirectedWrite',
    'misdirectedWrite',
    'misdirectedWrite',
    'resurrectedFile',
  ] as const)
  return withFault({ ...options, faults }, corruption, rateOf(corruption, random) + (corruption === 'misdirectedWrite' ? 40 : 0))
}

/** Leaders keep almost no entries in memory, and often cannot read them from disk. */
function withUnreadableLog(options: RunOptions, random: SeededRandom): RunOptions {
  return withFault({ ...options, cacheBytes: random.logBetween(1, 512) }, 'unreadableLog', random.between(40, 56))
}

/** Clients submit so many commands at once that a server needs several event-loop turns to apply one log block. */
function withFullBlocks(options: RunOptions, random: SeededRandom): RunOptions {
  return withFault(
    { ...options, clients: 2, loops: 1, burst: 80, thinkMillis: 4_000, maxInFlight: 1_024 },
    'buggify',
    random.between(24, 36),
  )
}

/** An operator ends many sessions, also while their operations are pending. */
function withManyEnds(options: RunOptions, random: SeededRandom): RunOptions {
  return withFault(options, 'endSession', random.between(28, 40))
}

/**
 * Sessions constantly end, start and move to other servers. Some of them reach a leader that is cut off and does not know them
 * yet.
 */
function withNewSessionsAtOldLeaders(options: RunOptions, random: SeededRandom): RunOptions {
  const shape = {
    servers: 3,
    clients: 12,
    loops: 1,
    burst: 1,
    thinkMillis: 200,
    electionTimeout: 1_000,
    heartbeatInterval: 300,
    recovery: 'recover',
  } as const

  const withOldLeaders = withFault(
    withFault({ ...options, ...shape }, 'deposedLeader', random.between(30, 40)),
    'reset',
    random.between(40, 60),
  )
  return withFault(withFault(withOldLeaders, 'endSession', random.between(80, 120)), 'clientKill', random.between(100, 140))
}

/** Leaders keep no entries in memory, so they read them from a slow disk, and the leadership is transferred meanwhile. */
function withTransfersDuringReads(options: RunOptions, random: SeededRandom): RunOptions {
  return withFault(
    withFault({ ...options, cacheBytes: 1 }, 'slowDisk', random.between(20, 30)),
    'transfer',
    random.between(30, 40),
  )
}

function withFault(options: RunOptions, fault: FaultClass, rate: number): RunOptions {
  const faults = [...options.faults.filter((other) => other !== fault), fault]
  return {
    ...options,
    faults,
    rates: Object.fromEntries(faults.map((each) => [each, each === fault ? rate : options.rates[each]])),
  }
}

function rateOf(fault: FaultClass, random: SeededRandom): number {
  if (fault === 'killAll' || fault === 'powerCutAll') return random.between(2, 4)

  // An older disk is usually not permitted, because the cluster still needs the data that it would lose. So try often.
  if (fault === 'staleDisk') return random.between(40, 72)

  // `FaultAtlas` refuses many corruption faults, because the cluster could not survive them. So try often.
  if (lastingFaultClasses.has(fault)) return random.between(24, 48)
  if (fault === 'noSpace') return random.between(16, 28)
  if (fault === 'shortWrite' || fault === 'writeError' || fault === 'syncError') return random.between(10, 20)
  if (streamFaultClasses.has(fault)) return random.between(14, 24)

  return brief.has(fault) ? random.logBetween(4, 16) : random.logBetween(2, 8)
}
