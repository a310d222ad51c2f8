import type { SeededRandom } from '../../env/index.ts'
import type { FaultClass } from '../faults/fault-classes.ts'
import type { RunOptions } from '../faults/run-options.ts'

/** Servers take a snapshot as soon as their log has a few kilobytes. */
const smallLogs = ['snapshot-policy.small-log']

/** Classes of faults with their numbers per minute. */
type Rates = Readonly<Partial<Record<FaultClass, number>>>

/**
 * Servers take snapshots and cut their logs all the time. Followers miss so much that they need a snapshot, and servers end while
 * they take, send, receive or install one.
 */
export function snapshotOptions(options: RunOptions, random: SeededRandom): RunOptions {
  const always = [
    ...smallLogs,
    // Servers take one snapshot right after the other.
    ...(random.chance(1, 3) ? ['snapshot-policy.early'] : []),
    // Followers that are still receiving a snapshot get a newer one.
    ...(random.chance(2, 3) ? ['snapshot-policy.impatient'] : []),
    // Sending a snapshot takes so long that the leader changes meanwhile.
    ...(random.chance(3, 4) ? ['snapshot-sender.small-chunk'] : []),
    // An installation takes so long that servers crash, leaders change and newer snapshots arrive meanwhile.
    ...(options.seed % 2 === 1 ? ['raft-node.slow-install'] : []),
  ]

  const servers = random.pick([1, 3, 3, 3, 3, 5, 5])
  const rates = {
    laggard: random.between(6, 12),
    crashAtSnapshot: random.between(12, 24),
    killInside: random.between(6, 12),
    powerCut: random.between(4, 8),
  }

  const shape = {
    ...options,
    servers,
    healing: servers < 3 ? 'all' : options.healing,
    thinkMillis: Math.ceil(options.thinkMillis / 2),
    maxSegmentSize: random.logBetween(2_048, 16_384),
    always,
  }
  if (servers < 3) return withFaults(shape, { ...rates, laggard: 0 })

  const which = random.integer(12)
  if (which < 5) return withLateReads(shape, random)

  const corrupt = withFaults(shape, {
    ...rates,
    corruptSnapshot: random.between(16, 24),
    // Sessions end while their commands are on the way.
    endSession: random.chance(1, 2) ? random.between(28, 40) : 0,
  })

  // Leaders must read from their disks what others have missed, and often cannot.
  return which < 7 ? withFaults({ ...corrupt, cacheBytes: 1 }, { unreadableLog: random.between(40, 56) }) : corrupt
}

/**
 * Makes followers read entries from disk to apply them, and receive a snapshot while such a read is stalled. The usual faults of
 * snapshot runs are left out, because they would mostly kill a server before this scenario completes.
 */
function withLateReads(options: RunOptions, random: SeededRandom): RunOptions {
  const always = [...new Set([...options.always, 'snapshot-policy.early'])]
  const shape = { ...options, cacheBytes: 1, maxSegmentSize: 2_048, always }
  return withFaults(shape, { lateReads: random.between(20, 30) })
}

/** Disks fill up, fail, and lose or corrupt what they hold. Deleting frees space, and servers start again on a full disk. */
export function diskOptions(options: RunOptions, random: SeededRandom): RunOptions {
  // Leaders must read from their disks what others have missed, and often cannot.
  const isUnreadable = options.servers >= 3 && options.seed % 4 === 1
  return withFaults(
    {
      ...options,
      ...(isUnreadable ? { cacheBytes: 1 } : {}),
      maxSegmentSize: random.logBetween(4_096, 65_536),
      always: smallLogs,
    },
    {
      fullDisks: random.between(6, 12),
      noSpace: random.between(8, 16),
      readError: random.between(6, 12),
      syncError: random.between(6, 12),
      shortWrite: random.between(6, 12),
      writeError: random.between(6, 12),
      powerCut: random.between(6, 12),
      // Sessions end while their commands are on the way.
      endSession: random.chance(1, 3) ? random.between(28, 40) : 0,
      unreadableLog: isUnreadable ? 48 : 0,
    },
  )
}

/** Adds these faults to those of the run. */
function withFaults(options: RunOptions, added: Rates): RunOptions {
  const wanted = Object.entries(added).filter(([, rate]) => rate > 0) as [FaultClass, number][]
  return {
    ...options,
    faults: [...new Set([...options.faults, ...wanted.map(([fault]) => fault)])],
    rates: { ...options.rates, ...Object.fromEntries(wanted) },
  }
}
