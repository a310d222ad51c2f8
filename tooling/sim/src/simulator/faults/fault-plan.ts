import { SeededRandom } from '../../env/index.ts'
import { drainAllMillis } from './drain-all.ts'
import { drawEditPlan, editPhases } from './edited-deploy.ts'
import type { FaultClass, PlannedFault } from './fault-classes.ts'
import { drawQuietPlan } from './quiet-plan.ts'
import type { RunOptions } from './run-options.ts'

/** Longest duration of a fault in milliseconds, for the fault classes that differ from {@link usualLongest}. */
const longest: Readonly<Partial<Record<FaultClass, number>>> = {
  stall: 300,
  release: 600,
  libraryUpdate: 600,
  killAll: 1_500,
  drainAll: 1_500,
  powerCutAll: 1_500,
  flapping: 3_000,
  diskHang: 2_500,
  swizzleClog: 5_000,
  deposedLeader: 1_500,
  mutedLeader: 1_500,
  hungLeader: 500,
  slowHandover: 700,
  lateAnswers: 800,
  driftedLeader: 1_200,
  unreadableLog: 1_500,
  crashAtTruncation: 300,
  crashAtVote: 300,
  laggard: 12_000,
  crashAtSnapshot: 1_000,
  lateReads: 9_000,
  fullDisks: 8_000,
  fullLeaderDisk: 6_000,
}

/** Shortest duration in milliseconds, for classes that need time to have an effect, for example until an election. */
const shortest: Readonly<Partial<Record<FaultClass, number>>> = {
  pause: 250,
  partition: 250,
  oneWayCut: 100,
  deposedLeader: 250,
  mutedLeader: 250,
  hungLeader: 60,
  slowHandover: 200,
  lateAnswers: 300,
  driftedLeader: 700,
  unreadableLog: 300,
  laggard: 3_000,
  lateReads: 5_000,
  fullDisks: 1_500,
  fullLeaderDisk: 1_500,
}

const usualLongest = 4_000
const usualShortest = 20

/** No fault begins in the last milliseconds of the phase with faults. */
const endMarginMillis = 1_000

/**
 * Draws the faults of a run, in the order of their times. Each class has its own random numbers: removing one does not change the
 * others.
 */
export function drawPlan(options: RunOptions): PlannedFault[] {
  const { seed, profile, faults, rates } = options
  if (profile === 'quiet') return drawQuietPlan(seed, options.servers).filter(({ fault }) => faults.includes(fault))
  if (profile !== 'edits') return drawAtRandom(options)

  const early = drawAtRandom({
    ...options,
    faultMillis: editPhases.faultsUntil,
    faults: faults.filter((fault) => fault in rates),
  })
  return [...early, ...drawEditPlan(seed, options.servers).filter(({ fault }) => faults.includes(fault))]
}

function drawAtRandom({ seed, profile, faultMillis, faultFreeMillis, faults, rates }: RunOptions): PlannedFault[] {
  const plan: PlannedFault[] = []

  for (const fault of faults) {
    const random = SeededRandom.of(seed, 'plan', profile, fault)
    const marginMillis = fault === 'drainAll' ? drainAllMillis : endMarginMillis
    const spanMillis = Math.max(1, faultMillis - faultFreeMillis - marginMillis)
    const perMinute = rates[fault] ?? 1
    const count = Math.max(1, Math.round((perMinute * faultMillis) / 60_000))

    for (let at = 0; at < count; at++) {
      plan.push({
        at: faultFreeMillis + random.integer(spanMillis),
        fault,
        target: random.integer(1_000),
        strength: random.integer(1_000),
        duration: random.logBetween(shortest[fault] ?? usualShortest, longest[fault] ?? usualLongest),
      })
    }
  }

  return plan.sort((a, b) => a.at - b.at)
}
