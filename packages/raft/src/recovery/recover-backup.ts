import { StateMachineExecutor } from '@copycat/executor'
import type { LogPosition } from '@copycat/raft-types'
import { ReplicatedState } from '@copycat/replicated-state'
import { StateMachine } from '@copycat/state-machine'
import type { StateMachineRuntime } from '@copycat/state-machine/runtime'
import { type Log, Storage } from '@copycat/storage'
import { salvageDirectory } from '@copycat/storage/internal'
import {
  checkOptions,
  ConfigurationError,
  type Context,
  type Logger,
  loggerOf,
  type LoggerTarget,
  type MemberId,
  type OptionRules,
  type PointInTime,
  SystemContext,
  warningLogger,
} from '@copycat/utils'
import { claimStateMachine, releaseStateMachine, rememberInitialState } from '../base/initial-state.ts'
import { checkDate } from '../base/options.ts'
import { loadNewestSnapshot } from '../snapshots/load-snapshot.ts'
import type { BackupStatus } from './backup-status.ts'

/** The most bytes that are read from the log at a time. */
const maxReadBytes = 1 << 20

/**
 * Options of {@link recoverBackup}.
 * @inline
 */
export interface RecoverOptions {
  /** The data directory of a stopped member. It is only read. */
  readonly directory: string
  /** The member that the directory belongs to. */
  readonly memberId: MemberId
  /** A new instance of the member's state machine, or a `ResourceManager` with the same resources. */
  readonly stateMachine: StateMachine | StateMachineRuntime
  /** The path of the backup file to write. An existing file is replaced when the new one is complete. */
  readonly file: string
  /**
   * As the server option of this name: a mismatch with a hash logged before this date is only a warning.
   * @default none
   */
  readonly ignoreHashesBefore?: PointInTime
  /** @default `new SystemContext()` */
  readonly context?: Context
  /** @default a logger on `process.emitWarning` */
  readonly logger?: LoggerTarget
}

const optionRules: OptionRules<RecoverOptions> = {
  directory: true,
  memberId: true,
  stateMachine: true,
  file: true,
  ignoreHashesBefore: true,
  context: true,
  logger: true,
}

/**
 * Makes a backup from one member's data, for a cluster that has permanently lost its majority. Start a new cluster from it with
 * the `restore` option. The backup reflects every entry in this member's log, committed or not, which has two consequences:
 *
 * - Acknowledged writes are missing if only other members had them.
 * - Writes whose outcome was reported as unknown may take effect.
 *
 * If files are damaged, it saves everything up to the first bad block of the log, and logs a warning that says what it drops.
 *
 * Choose the member whose last entry has the highest term or, if several do, the highest index. `inspectDirectory` shows both.
 * Recovery needs twice as much memory as the state.
 * @throws (rejects) {ConfigurationError} when there are no entries, or the state machine has been used before.
 * {StorageLockedError} when the member is running.
 * {StorageCorruptionError} when no file is readable. {StorageFailedError}. An error with the code
 * `COPYCAT_DIVERGED` when the state machine does not reproduce the hashes in the log.
 */
export async function recoverBackup(options: RecoverOptions): Promise<BackupStatus> {
  checkOptions(options, optionRules, 'recoverBackup(options)')
  const { directory, memberId, file, stateMachine, context = new SystemContext(), ignoreHashesBefore: date } = options
  const ignoreHashesBefore = date === undefined ? undefined : checkDate('ignoreHashesBefore', date)

  const logger = loggerOf(options.logger ?? warningLogger(), `member ${memberId}`)
  const { fileSystem, repairs } = await salvageDirectory(directory, context)
  const member = await new Storage({ directory, fileSystem }).open({ memberId, context, logger })
  for (const repair of repairs) logger.warn(repair)

  let resetState: (() => void) | undefined
  try {
    if (member.identity.bootstrap === undefined)
      throw new ConfigurationError('directory', directory, 'must be the directory of a member that has taken part in a cluster')

    const log = await member.openLog()
    if (log.lastIndex === 0)
      throw new ConfigurationError('directory', directory, 'must be the directory of a member with entries')
    warnOfMissingEntries(member.acknowledged, log, logger)

    const runtime = claimStateMachine(stateMachine, () => toRuntime(stateMachine, logger))
    resetState = rememberInitialState(runtime)

    const state = new ReplicatedState(runtime, { memberId, context, logger, ignoreHashesBefore }, log.lastIndex)
    await loadNewestSnapshot(state, member.snapshots.stored, log, logger)
    await applyAll(state, log)

    const writer = await member.snapshots.create({ index: log.lastIndex, term: log.lastTerm })
    for (const chunk of state.snapshot()) writer.append(chunk)
    const snapshot = await writer.publish()

    // The member's storage is read-only and would keep the file in memory, so another storage writes the backup.
    await new Storage({ level: 'MEMORY' }).writeBackup(snapshot, file, context)
    return { index: snapshot.index, size: snapshot.size }
  } catch (error) {
    if (resetState !== undefined) releaseStateMachine(stateMachine, resetState)
    throw error
  } finally {
    await member.close()
  }
}

/** A log that has lost its last file looks intact. Only the record of what the members have acknowledged shows the loss. */
function warnOfMissingEntries(acknowledged: readonly LogPosition[], { lastIndex, lastTerm }: Log, logger: Logger): void {
  const [newest] = acknowledged
    .filter(({ term, index }) => term > lastTerm || (term === lastTerm && index > lastIndex))
    .sort((a, b) => (a.term === b.term ? b.index - a.index : b.term - a.term))
  if (newest === undefined) return

  logger.warn(
    `the log ends with entry ${lastIndex} of term ${lastTerm}, but a member once had entry ${newest.index} of term `
      + `${newest.term}. The backup lacks the writes in between`,
  )
}

/** Runs a state machine outside of a server. */
export function toRuntime(stateMachine: StateMachine | StateMachineRuntime, logger: Pick<Logger, 'error'>): StateMachineRuntime {
  if (!(stateMachine instanceof StateMachine)) {
    if (typeof (stateMachine as Partial<StateMachineRuntime> | undefined)?.attach === 'function') return stateMachine
    const rule = 'must be a StateMachine or, for replicas, `new ResourceManager(resources)`'
    throw new ConfigurationError('stateMachine', stateMachine, rule)
  }

  return new StateMachineExecutor(stateMachine, {
    onTimerError: (error) => logger.error('a state machine timer failed', error),
  })
}

async function applyAll(state: ReplicatedState, log: Log): Promise<void> {
  while (state.lastApplied < log.lastIndex) {
    for (const block of await log.read(state.lastApplied + 1, maxReadBytes)) {
      const last = block.firstIndex + block.count - 1
      // `apply` returns when its time slice is used up. Nothing else runs in this process, so start the next slice at once.
      while (state.lastApplied < last) {
        state.turn.begin()
        state.apply(block)
      }
    }
  }
}
