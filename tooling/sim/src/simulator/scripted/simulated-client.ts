import type { Random } from '@copycat/utils'
import type { ClientWorld } from '../cluster/sim-client.ts'
import type { CountedClient } from './counted-client.ts'

/** Random numbers from the seed, for a workload. */
export interface WorkloadRandom extends Random {
  /** Uniform integer from `least` to `most`, both included. */
  between(least: number, most: number): number
  /** True with the probability `times / of`. */
  chance(times: number, of: number): boolean
  pick<T>(choices: readonly T[]): T
  /** A new array in random order. */
  shuffle<T>(values: readonly T[]): T[]
}

/**
 * A client of the simulated cluster. It has its own process, which may be paused, cut off or killed: a call of the workload may
 * therefore stop anywhere. The workload must take time and random numbers only from here.
 */
export interface SimulatedClient {
  /** Name for histories. No two calls of the workload that run at the same time have the same name. */
  readonly name: string
  /** Random numbers, the same in every run of the seed. */
  readonly random: WorkloadRandom
  /** Virtual milliseconds since the start of the run. All clients share this clock. */
  now(): number
  /** Resolves after `millis` virtual milliseconds. */
  sleep(millis: number): Promise<void>
}

/** @param loop number of the loop, which separates the concurrent calls of one client. */
export function simulatedClient(world: ClientWorld, session: CountedClient, loop: number): SimulatedClient {
  return {
    name: `${world.name}.${loop}`,
    random: world.random as WorkloadRandom,
    now: () => world.now(),
    sleep: async (millis) => {
      await world.sleep(millis)
      if (session.hasEnded) await new Promise(() => {})
    },
  }
}
