import { SeededRandom } from '../../env/index.ts'
import type { FaultClass, PlannedFault } from './fault-classes.ts'

/** Faults after which the simulator knows exactly for how long the cluster had no leader. */
const outages: readonly FaultClass[] = ['kill', 'kill', 'powerCut', 'killAll', 'powerCutAll', 'pause', 'transfer']

/** Milliseconds allowed for a fault to end and for the cluster to recover. */
const recoveryMillis = 12_000

/** Milliseconds for which a whole cluster may stay off, which a time to live must not wait for. */
const switchedOffMillis = 30_000

/** The `strength` of a `wallJump` fault that leaves the clock unchanged. Each unit above or below moves it by 7.2 seconds. */
const noJump = 500

/**
 * Draws faults with quiet periods between them: of one to three minutes, and once of an hour in every 32nd seed. Each period ends
 * with the loss of the leader. In half of the periods, all wall clocks are set wrong before that, and then jump several times
 * until they are right again. Half of the plans end with a start whose clocks are behind, and one at which they are right again.
 */
export function drawQuietPlan(seed: number, servers: number): PlannedFault[] {
  const random = SeededRandom.of(seed, 'plan', 'quiet')
  const plan: PlannedFault[] = []
  let at = 0
  let offset = 0

  const setClocks = (to: number): void => {
    for (let target = 0; target < servers; target++)
      plan.push({ at, fault: 'wallJump', target, strength: noJump + to - offset, duration: 0 })
    offset = to
    at += random.between(3_000, 15_000)
  }

  const wrong = (): number => random.pick([1, 1, -1]) * random.logBetween(1, 249)
  for (let period = 0; period < 3; period++) {
    at += period === 1 && seed % 32 === 0 ? 3_600_000 : random.between(60_000, 180_000)
    const hasJumps = random.chance(1, 2)
    if (hasJumps) setClocks(wrong())

    // `strength: 4` makes the nemesis choose the leader as its target, without also partitioning it.
    const fault = random.pick(outages)
    const switchedOff = fault === 'killAll' && !hasJumps ? switchedOffMillis : 0
    plan.push({ at, fault, target: 0, strength: 4, duration: switchedOff + random.logBetween(300, 8_000) })
    at += switchedOff + recoveryMillis
    if (!hasJumps) continue

    for (let more = random.integer(3); more > 0; more--) setClocks(random.chance(1, 3) ? 0 : wrong())
    setClocks(0)
  }

  if (random.chance(1, 2)) return plan

  // The step back must be longer than the outage, or nothing tells it from a shorter outage.
  for (const to of [-random.logBetween(5, 249), 0]) {
    plan.push({ at, fault: random.pick(['killAll', 'powerCutAll']), target: 0, strength: 4, duration: 8_000 })
    at += 1
    setClocks(to)
    at += recoveryMillis + 8_000
  }
  at += 60_000
  setClocks(0)

  return plan
}
