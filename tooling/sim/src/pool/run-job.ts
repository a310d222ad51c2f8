import { SeededRandom } from '../env/index.ts'
import {
  type RunHooks,
  type RunInstruments,
  runOnce,
  type RunResult,
  type Workload,
  type WorkloadPorts,
} from '../simulator/index.ts'
import { installInstruments } from '@copycat/utils/instruments'
import { BullMQWorkload } from '../bullmq/bullmq-workload.ts'
import { JobWorkload } from '../job-queue/job-workload.ts'
import { ListenerWorkload } from '../listeners/listener-workload.ts'
import { QuietWorkload } from '../quiet/quiet-workload.ts'
import { QuotaWorkload } from '../quotas/quota-workload.ts'
import { EditWorkload } from '../edits/edit-workload.ts'
import { ResourceWorkload } from '../resources/resource-workload.ts'
import { OutsideWorld, RestoreWorkload } from '../restores/restore-workload.ts'
import { StoreWorkload } from '../store/store-workload.ts'
import type { Job, Outcome, RunSummary } from './job.ts'

type ClientWorld = Parameters<Workload['program']>[0]

/** Runs a job once on this thread, with the sources that this process has loaded. Nothing else may run at the same time. */
export function runWithResult(job: Job, hooks: Pick<RunHooks, 'hasChart'> = {}): Promise<RunResult> {
  const outside = new OutsideWorld()
  return runOnce(job.options, {
    ...hooks,
    ...(job.plan === undefined ? {} : { plan: job.plan }),
    allowsAmbientCalls: job.hasPlantedRandomness === true,
    instrument: connect,
    workload: (ports) => {
      const workload = 'restore' in job.options.rates ? new RestoreWorkload(job.options, ports, outside) : workloadOf(job, ports)
      return job.hasPlantedRandomness === true ? withPlantedRandomness(workload) : workload
    },
  })
}

function workloadOf({ options }: Job, ports: WorkloadPorts): Workload {
  if (options.profile === 'transactions') return new ResourceWorkload(options, ports, ['bank'])

  if (options.profile === 'defined') {
    // After a migration only the second release can lead, so half of the runs have none.
    const mix = options.seed % 2 === 0 ? (['vault'] as const) : (['vault', 'vault', 'catalog'] as const)
    // Some mutants need rare races of the vault, so a third of the runs have no dispatcher.
    return new ResourceWorkload(options, ports, options.seed % 3 === 0 ? mix : [...mix, 'dispatcher'])
  }

  if (options.profile === 'bullmq') return new BullMQWorkload(options, ports)
  if (options.profile === 'edits') return new EditWorkload(options, ports)
  if (options.profile === 'quiet') return new QuietWorkload(options, ports)
  if (options.profile === 'quotas') return new QuotaWorkload(options, ports)
  if (options.profile === 'listeners') return new ListenerWorkload(options, ports)
  if (options.profile === 'jobs') return new JobWorkload(options, ports)

  return options.profile === 'resources' || options.profile === 'upgrade'
    ? ResourceWorkload.drawn(options, ports, SeededRandom.of(options.seed, 'resources'))
    : new StoreWorkload(options, ports)
}

/** Runs a job on this thread as often as the job says, until a run fails. */
export async function runJob(job: Job): Promise<Outcome> {
  const before = process.cpuUsage()
  const hashes: string[] = []
  let result: RunResult
  do {
    result = await runWithResult(job)
    hashes.push(result.hash)
  } while (hashes.length < (job.repeat ?? 1))

  const { user, system } = process.cpuUsage(before)
  const summary = summaryOf(result, hashes, user + system)
  const { violation } = result
  if (violation === undefined) return { job, summary }

  return { job, summary, failure: { invariant: violation.invariant, text: violation.message, at: violation.at } }
}

function summaryOf(result: RunResult, hashes: readonly string[], cpuMicros: number): RunSummary {
  const { events, millis, acknowledged, failed, unknown, leaderChanges, faults, coverage } = result
  return {
    hashes,
    events,
    millis,
    cpuMicros,
    acknowledged,
    failed,
    unknown,
    leaderChanges,
    faults: Object.fromEntries(faults),
    coverage: [...coverage.keys()],
  }
}

/** Connects the marked places in product code to the run. @returns a function that disconnects them. */
export function connect(instruments: RunInstruments): () => void {
  installInstruments({
    buggify: (name) => instruments.forces(name),
    cover: (name) => instruments.reached(name),
  })
  return () => installInstruments(undefined)
}

/** The same clients with think times that no seed repeats: a determinism check must notice this. */
function withPlantedRandomness(workload: Workload): Workload {
  return {
    counts: workload.counts,
    machine: (label, id, release) => workload.machine(label, id, release),
    program: (world) => workload.program(restless(world)),
    end: () => workload.end(),
  }
}

function restless(world: ClientWorld): ClientWorld {
  return {
    name: world.name,
    random: world.random,
    logger: world.logger,
    now: () => world.now(),
    monotonic: () => world.monotonic(),
    get isUp() {
      return world.isUp
    },
    sleep: (millis) => world.sleep(millis + 100 * Math.random()),
    block: (millis) => world.block(millis),
    get mayStart() {
      return world.mayStart
    },
    open: () => world.open(),
  }
}
