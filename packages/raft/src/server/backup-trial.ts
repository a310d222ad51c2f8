import { initRefused } from '@copycat/protocol/internal'
import { ReplicatedState } from '@copycat/replicated-state'
import type { StateMachineRuntime } from '@copycat/state-machine/runtime'
import { messageOf } from '@copycat/utils'
import { rememberInitialState } from '../base/initial-state.ts'
import type { ResolvedRaftServerOptions } from '../base/options.ts'
import type { SnapshotLoader } from '../snapshots/load-snapshot.ts'
import { openBackupToRestore } from './init.ts'

/**
 * Loads the backup of an empty member on trial. Once a cluster is created, a member that can't load its backup can only stop, and
 * `copycat init` would wait for it for ever.
 */
export class BackupTrial {
  /** Set while the trial uses the state machine. It never rejects. */
  running: Promise<void> | undefined
  private readonly options: ResolvedRaftServerOptions
  private readonly runtime: StateMachineRuntime
  private readonly loader: SnapshotLoader
  private loadedId: string | undefined
  private failure: { readonly error: unknown } | undefined

  constructor(options: ResolvedRaftServerOptions, runtime: StateMachineRuntime, loader: SnapshotLoader) {
    this.options = options
    this.runtime = runtime
    this.loader = loader
  }

  /**
   * Whether this backup could be loaded. If that is not known yet, a trial begins.
   * @throws {CopycatError} `COPYCAT_INIT_REFUSED`, once for each failed trial, because the operator may then replace the file.
   */
  hasLoaded(backupId: string): boolean {
    const { failure, options } = this
    this.failure = undefined
    if (failure !== undefined)
      throw initRefused(`member ${options.memberId} can't load the backup ${options.restore}: ${messageOf(failure.error)}`)

    if (this.loadedId !== backupId)
      this.running ??= this.load()
        .catch((error: unknown) => void (this.failure = { error }))
        .finally(() => (this.running = undefined))
    return this.loadedId === backupId
  }

  private async load(): Promise<void> {
    const { options, runtime, loader } = this
    await using backup = (await openBackupToRestore(options))!
    const chunks = await loader.read(backup)

    const state = new ReplicatedState(runtime, options, 0)
    const reset = rememberInitialState(runtime)
    try {
      await loader.run(state.installInSlices(chunks))
    } finally {
      reset()
    }
    this.loadedId = backup.id
  }
}
