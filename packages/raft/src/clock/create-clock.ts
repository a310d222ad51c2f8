import type { Feature } from '../base/feature.ts'
import { describeUnsetClock, isUnsetClock } from '../base/unset-clock.ts'
import type { FeatureDependencies } from '../replication/create-replication.ts'
import { ClockSpread } from './clock-spread.ts'
import { ClockSync } from './clock-sync.ts'
import { Downtime } from './downtime.ts'
import { IdleTicks } from './idle-ticks.ts'

/**
 * On the leader, keeps the cluster's time of day in line with the voters' wall clocks, and appends ticks (empty entries) when a
 * timer of the state machine is due, and at intervals while a timer waits for a delay.
 */
export interface ClockFeature extends Feature {
  readonly clockSync: ClockSync
  readonly ticks: IdleTicks
}

/** @param mayTick returns false if timers must wait until the state's memory has been measured again. */
export function createClock({ driver, state, options }: FeatureDependencies, mayTick: () => boolean): ClockFeature {
  const { context, logger } = options
  // A developer's clock jumps whenever the laptop wakes up.
  const jumpLevel = options.bootstrap === 'local' ? 'info' : 'warn'
  const spread = new ClockSpread(options.heartbeatInterval, (message) => logger.warn(message))
  const clockSync = new ClockSync(context, driver, state, spread, (message) => logger[jumpLevel](message))

  const problems: NonNullable<Feature['problems']> = () => {
    const wall = context.wall()
    if (!isUnsetClock(wall)) return []

    const effect = 'Until a majority of the clocks is set, the time of day continues from the last entry in the log'
    return [{ code: 'COPYCAT_CLOCK', message: `${describeUnsetClock(wall)}. ${effect}` }]
  }

  const ticks = new IdleTicks(context, driver, state, mayTick)
  const downtime = new Downtime(context, driver, state)
  return {
    clockSync,
    ticks,
    problems,
    start() {
      for (const { message } of problems()) logger.warn(message)
    },
    leadershipStarted() {
      ticks.start()
      downtime.log(clockSync.start((passed) => downtime.logStep(passed)))
    },
    delaysServing: () => downtime.isPending,
    leadershipEnded: () => ticks.stop(),
    // `ClockSync` collects readings from the election on, so it must also be reset if the leader never started to serve.
    roleChanged(effect) {
      downtime.handleRole(effect)
      if (effect.role !== 'leader') clockSync.stop()
    },
    stop: () => clockSync.stop(),
  }
}
