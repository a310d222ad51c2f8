import { drawOptions, runOnce, type RunResult, type StagedFaultClass, stagedFaultClasses } from '../src/simulator/index.ts'
import { installInstruments } from '@copycat/utils/instruments'
import { describe, expect, it } from 'vitest'
import { StoreWorkload } from '../src/store/store-workload.ts'

/** Classes that leave room for each other. The remaining ones are tested together. */
const groups: readonly (readonly StagedFaultClass[])[] = [
  ['laggard', 'crashAtSnapshot', 'fullDisks'],
  ['laggard', 'corruptSnapshot', 'lateReads'],
  ['transfer', 'leaseSwitch', 'endSession'],
  ['mutedLeader', 'backup', 'slowHandover'],
  // With this seed, the update turns a voter into a learner. Other classes need three voters.
  ['release'],
  ['libraryUpdate'],
]

function runWith(faults: readonly StagedFaultClass[]): Promise<RunResult> {
  const options = {
    ...drawOptions(1, 'default'),
    servers: 3,
    clients: 3,
    loops: 4,
    burst: 2,
    thinkMillis: 500,
    depth: 'message',
    electionTimeout: 300,
    heartbeatInterval: 90,
    cacheBytes: 1,
    faultFreeMillis: 1_000,
    faultMillis: 20_000,
    healedMillis: 18_000,
    healing: 'all',
    library: faults.includes('libraryUpdate') ? 1 : 2,
    faults,
    rates: Object.fromEntries(faults.map((fault) => [fault, 20])),
    always: ['snapshot-policy.small-log'],
  } as const
  return runOnce(options, {
    workload: (ports) => new StoreWorkload(options, ports),
    instrument: (places) => {
      installInstruments({ buggify: (name) => places.forces(name), cover: (name) => places.reached(name) })
      return () => installInstruments(undefined)
    },
  })
}

describe('staged faults', () => {
  it('all happen on request, and a correct cluster survives them', { timeout: 120_000 }, async () => {
    // A restore loses writes on purpose, so it needs the workload of `tooling/sim`, and is tested there.
    // The steps of deploying an edited class are planned, and tested, only by the profile `edits`.
    // Only the workload of `jobs` drains its clients.
    const elsewhere: readonly StagedFaultClass[] = ['restore', 'edit', 'handover', 'drainAll']
    const others = stagedFaultClasses.filter((fault) => ![...elsewhere, ...groups.flat()].includes(fault))
    for (const classes of [...groups, others]) {
      const { violation, faults } = await runWith(classes)
      expect(violation).toBeUndefined()
      expect(classes.filter((fault) => !faults.has(fault))).toEqual([])
    }
  })
})
