import { SeededRandom } from '../../env/index.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import type { FaultClass, PlannedFault } from './fault-classes.ts'
import type { RunOptions } from './run-options.ts'

/** Where a server writes the backups that an operator asks for. */
export function backupFile({ at, target }: PlannedFault): string {
  return `${at}-${target}.backup`
}

/** Where the initial members of a restored cluster find their backup. */
const restoreFile = 'backups/restored'

/** A planned restore: all machines of the cluster are lost, and new machines start a cluster from a backup. */
export interface Restore {
  /** Virtual milliseconds since the start of the run. */
  readonly at: number
  readonly backup: Uint8Array
}

/**
 * Chooses the backup for a planned restore. Often that is the backup from which the current cluster was itself restored.
 * @returns undefined when there is no backup yet.
 */
export function chooseBackup({ at, target, strength }: PlannedFault, servers: readonly SimServer[]): Restore | undefined {
  const same = servers[0]!.disk.durableFile(restoreFile)
  const newer = servers.flatMap(({ disk }) => {
    const paths = disk.durablePaths().filter((path) => path.endsWith('.backup'))
    return paths.map((path) => disk.durableFile(path))
  })
  const backup = (strength % 3 === 0 ? same : undefined) ?? newer[target % newer.length] ?? same
  return backup === undefined ? undefined : { at, backup }
}

/** Gives the backup to the servers of a new cluster, before they start. */
export function handOut({ backup }: Restore, servers: readonly SimServer[]): void {
  for (const server of servers) {
    server.disk.addFile(restoreFile, backup.slice())
    server.restore = restoreFile
  }
}

/** Turns a run into one with about five restores and with jumping clocks. It has no membership changes and no rolling update. */
export function withRestores(options: RunOptions): RunOptions {
  const random = SeededRandom.of(options.seed, 'swarm-restores')
  const kept = Object.entries(options.rates).filter(([fault]) => fault !== 'release' && fault !== 'memberChange')
  const rates = { ...Object.fromEntries(kept), backup: 30, restore: 9, killInside: 16, wallJump: random.between(8, 30) }
  return {
    ...options,
    servers: random.pick([1, 2, 3, 3, 3, 4, 5]),
    faultMillis: 36_000,
    healedMillis: 20_000,
    faults: Object.keys(rates) as FaultClass[],
    rates,
  }
}
