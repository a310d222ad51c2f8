import { booleanResult, type CommandType, countField, defineCommand, type FieldCodec, listField, recordField } from '@copycat/kit'
import { limits, nameField } from './fields.ts'
import type { WorkerName } from './worker-operations.ts'

/** The operating system's process that runs a worker. The fields are `scope` and `self` of its `LocalProcesses`. */
export interface WorkerProcess extends WorkerName {
  readonly scope: string
  readonly process: string
}

export const workerProcessField: FieldCodec<WorkerProcess> = recordField<WorkerProcess>({
  origin: countField,
  number: countField,
  scope: nameField,
  process: nameField,
})

/** Records the process of a registered worker. Returns the workers of the other processes in its scope. */
export const LocateWorker: CommandType<WorkerProcess, readonly WorkerProcess[]> = defineCommand(
  'locateWorker',
  workerProcessField,
  listField(workerProcessField, limits.jobs),
  { allowedOverQuota: 'reserve', since: 2 },
)

/** Ends the lock of a worker whose process has exited, so that its jobs start again. False: it is unknown, or may be alive. */
export const ReleaseWorker: CommandType<WorkerProcess, boolean> = defineCommand(
  'releaseWorker',
  workerProcessField,
  booleanResult,
  {
    allowedOverQuota: true,
    since: 2,
  },
)
