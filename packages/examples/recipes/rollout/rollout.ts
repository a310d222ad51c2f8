import { type Copycat, DistributedJobQueue, type Job } from '@copycat/all'

export interface Rollout {
  readonly devices: readonly string[]
  readonly version: string
  readonly previous: string
}

export interface Report {
  readonly outcome: 'done' | 'cancelled' | 'not approved' | 'too many failures'
  /** The devices that didn't get the new version or, after a rollback, the previous one. */
  readonly failed: readonly string[]
  readonly succeeded: number
}

type Task = Rollout | { readonly device: string; readonly version: string }
type Messages = { approve: { by: string }; cancel: void }
type RolloutJob = Job<Task, Messages>
export type Rollouts = DistributedJobQueue<Task, Report | void, Messages>

/** The share of the fleet that has the update after each stage. */
const stages = [0.01, 0.1, 1]
const maxFailureRate = 0.05
const approvalTimeout = 30 * 86_400_000

/** Start a rollout with `add(rollout)`, and steer it with {@link approve} or `send(id, 'cancel')`. */
export async function openRollouts(
  copycat: Copycat,
  install: (device: string, version: string, signal: AbortSignal) => Promise<void>,
): Promise<Rollouts> {
  const rollouts = await copycat.create('/rollouts', DistributedJobQueue<Task, Report | void, Messages>)
  await rollouts.work(
    (job) => ('device' in job.data ? install(job.data.device, job.data.version, job.signal) : rollOut(job, job.data)),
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

async function rollOut(job: RolloutJob, { devices, version, previous }: Rollout): Promise<Report> {
  const failed: string[] = []
  let reached = 0

  async function rollBack(outcome: Report['outcome']): Promise<Report> {
    const stuck = await installOn(job, 'rollback', devices.slice(0, reached), previous)
    return { outcome, failed: stuck, succeeded: reached - stuck.length }
  }

  for (const share of stages) {
    if (reached > 0) {
      const decision = await job.waitForMessage(`approval of ${share}`, ['approve', 'cancel'], { timeout: approvalTimeout })
      if (decision?.name !== 'approve') return rollBack(decision === undefined ? 'not approved' : 'cancelled')
    }

    const stage = devices.slice(reached, Math.ceil(share * devices.length))
    failed.push(...(await installOn(job, `stage ${share}`, stage, version)))
    reached += stage.length

    if (failed.length > maxFailureRate * reached) return rollBack('too many failures')
    if (await job.waitForMessage(`cancellation in ${share}`, 'cancel', { timeout: 0 })) return rollBack('cancelled')
  }
  return { outcome: 'done', failed, succeeded: reached - failed.length }
}

/** Runs one child for each device, and returns the devices on which it has failed. */
async function installOn(job: RolloutJob, step: string, devices: readonly string[], version: string): Promise<string[]> {
  const installs = devices.map((device) => ({ data: { device, version }, name: 'install', attempts: 3 }))
  await job.addChildren(step, installs)

  const children = await Array.fromAsync(await job.waitForChildren(`${step} finished`))
  return children.filter(({ state }) => state !== 'completed').map(({ index }) => devices[index]!)
}
