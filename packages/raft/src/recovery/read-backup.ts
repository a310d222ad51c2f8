import { ReplicatedState } from '@copycat/replicated-state'
import { Storage } from '@copycat/storage'
import { checkOptions, type LogIndex, silentLogger, SystemContext } from '@copycat/utils'
import { readChunks } from '../snapshots/load-snapshot.ts'
import { toRuntime, type RecoverOptions } from './recover-backup.ts'

/** What a backup holds. */
export interface BackupContents {
  /** The index of the last log entry whose effects the backup contains. */
  readonly index: LogIndex
  /** The logged time (the cluster's replicated clock) of the entry at `index`, in milliseconds. */
  readonly time: number
  /** The date of the entry at `index`, in milliseconds since 1970. */
  readonly timeOfDay: number
  /** The number of client sessions in the backup. They end when a new cluster is restored from it. */
  readonly sessions: number
  /** The size of the backup file, in bytes. */
  readonly size: number
}

/**
 * Loads a whole backup into a state machine, as a new cluster would. This also proves that the state machine can read it.
 * @throws (rejects) {StorageCorruptionError} {StorageFailedError}, and what the state machine throws.
 */
export async function readBackup(options: Pick<RecoverOptions, 'file' | 'stateMachine' | 'context'>): Promise<BackupContents> {
  checkOptions(options, { file: true, stateMachine: true, context: true }, 'readBackup(options)')
  const { file, stateMachine, context = new SystemContext() } = options

  const backup = await new Storage({ level: 'MEMORY' }).openBackup(file, context)
  try {
    const state = new ReplicatedState(toRuntime(stateMachine, silentLogger), { memberId: 1, context, logger: silentLogger })
    state.install(await readChunks(backup))

    const { lastApplied: index, lastTime: time, clockOffset, sessions } = state
    return { index, time, timeOfDay: time + clockOffset.millis, sessions: sessions.size, size: backup.size }
  } finally {
    await backup.close()
  }
}
