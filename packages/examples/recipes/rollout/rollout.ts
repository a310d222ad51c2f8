import { type Copycat, type NamedJob, NamedJobQueue, UnrecoverableError } from '@copycat/all'

export interface Rollout {
  readonly devices: readonly string[]
  readonly version: string
  readonly previous: string
}

export interface Report {
  /** The devices that didn't get the version. */
  readonly failed: readonly string[]
  readonly succeeded: number
}

type Jobs = {
  rollout: { data: Rollout; result: Report }
  rollback: { data: Omit<Rollout, 'previous'>; result: Report }
  install: { data: { device: string; version: string } }
}
type Messages = { approve: { by: string } }
type Workflow<Name extends keyof Jobs> = NamedJob<Jobs, Name, Messages>
export type Rollouts = NamedJobQueue<Jobs, Messages>

/** The share of the fleet that has the update after each stage. */
const stages = [0.01, 0.1, 1]
const maxFailureRate = 0.05
const approvalTimeout = 30 * 86_400_000

/**
 * Start a rollout with `add(rollout, { name: 'rollout' })`, and steer it with {@link approve} or `cancel(id)`. One that fails or
 * is cancelled is rolled back, by the jobs that `get(id)` lists as its `cleanups`.
 * @param install must end within the worker's `lockDuration` once its signal has fired, or a rollback starts beside it.
 */
export async function openRollouts(
  copycat: Copycat,
  install: (device: string, version: string, signal: AbortSignal) => Promise<void>,
): Promise<Rollouts> {
  const rollouts = await copycat.create('/rollouts', NamedJobQueue<Jobs, Messages>)

  // A clean-up doesn't wait for cancelled children. An ordered group for each device makes a rollback wait for its install.
  await rollouts.configure({ orderedGroups: true })
  await rollouts.work(
    { rollout: rollOut, rollback: rollBack, install: ({ data, signal }) => install(data.device, data.version, signal) },
    { concurrency: 100 },
  )
  return rollouts
}

/**
 * Approves the stage that reaches this share of the fleet. The message addresses that stage's wait, so a late or second approval
 * rejects with `COPYCAT_WAIT_OVER` instead of approving the next stage.
 */
export async function approve(rollouts: Rollouts, id: number, share: number, by: string): Promise<void> {
  await rollouts.send(id, 'approve', { by }, { step: `approval of ${share}` })
}

async function rollOut(job: Workflow<'rollout'>): Promise<Report> {
  const { devices, version, previous } = job.data
  const failed: string[] = []
  let reached = 0

  for (const share of stages) {
    if (reached > 0) {
      const approval = await job.waitForMessage(`approval of ${share}`, 'approve', { timeout: approvalTimeout })
      if (approval === undefined) throw new UnrecoverableError(`nobody has approved stage ${share}`)
    }

    const stage = devices.slice(reached, Math.ceil(share * devices.length))
    await job.addCleanup(`rollback of ${share}`, { name: 'rollback', data: { devices: stage, version: previous } })
    failed.push(...(await installOn(job, `stage ${share}`, stage, version)))
    reached += stage.length

    if (failed.length > maxFailureRate * reached) throw new UnrecoverableError(`${failed.length} of ${reached} installs failed`)
  }
  return { failed, succeeded: reached - failed.length }
}

/** It covers a whole stage, including the devices that a cancel has spared. */
async function rollBack(job: Workflow<'rollback'>): Promise<Report> {
  const { devices, version } = job.data
  const failed = await installOn(job, 'rollback', devices, version)
  return { failed, succeeded: devices.length - failed.length }
}

/** Runs one child for each device, and returns the devices on which it has failed. */
async function installOn(
  job: Workflow<'rollout' | 'rollback'>,
  step: string,
  devices: readonly string[],
  version: string,
): Promise<string[]> {
  const installs = devices.map((device) => ({ name: 'install' as const, data: { device, version }, group: device, attempts: 3 }))
  await job.addChildren(step, installs)

  const children = await Array.fromAsync(await job.waitForChildren(`${step} finished`))
  return children.filter(({ state }) => state !== 'completed').map(({ index }) => devices[index]!)
}
