import { Scheduler, SeededRandom, FaultAtlas } from '../../../src/env/index.ts'
import { describe, expect, it } from 'vitest'
import type { SimServer } from '../../../src/simulator/cluster/sim-server.ts'
import { Supervisor } from '../../../src/simulator/cluster/supervisor.ts'

/** Restarts a server while clients may still start, or may not. @returns the steps that the supervisor takes. */
async function restartServer({ mayStart }: { mayStart: boolean }): Promise<string[]> {
  const done: string[] = []
  const scheduler = new Scheduler()
  const supervisor = new Supervisor(scheduler, SeededRandom.of(1, 'supervisor'), new FaultAtlas(3), {
    mayStart: () => mayStart,
    hasNewLibrary: () => true,
    isOver: () => false,
    fail: (_, text) => done.push(text),
    note: () => {},
    leaderFenced: () => {},
  })

  const server = {
    process: { isUp: false, life: 1 },
    disk: { repair: () => done.push('repaired') > 0 },
    start: () => void done.push('started'),
  } as unknown as SimServer

  supervisor.start(server, 10, true)
  await scheduler.run(20_000)
  return done
}

describe('Supervisor', () => {
  it('repairs the disk before it starts the server', async () => {
    expect(await restartServer({ mayStart: true })).toEqual(['repaired', 'started'])
  })

  it('does not repair a disk near the end of a run, when the server could not catch up any more', async () => {
    expect(await restartServer({ mayStart: false })).toEqual(['started'])
  })
})
