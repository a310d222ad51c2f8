import { MemoryFileSystem } from '@copycat/storage'
import { type Context, silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { RaftServerOptions } from '../../src/index.ts'
import { Cluster } from '../cluster.ts'

const day = 86_400_000

/** One machine, whose clock is wrong by `clock.error` milliseconds. */
function createMachine() {
  const cluster = new Cluster([new MemoryFileSystem()])
  onTestFinished(() => cluster.close())
  const real = cluster.time.context
  const clock = { error: 0, epoch: -real.wall() }

  const warnings: string[] = []
  const context = Object.assign(Object.create(real) as Context, { wall: () => real.wall() + clock.error })
  const logger = {
    ...silentLogger,
    warn: (line: string) => {
      if (line.includes('clock')) warnings.push(line)
    },
  }
  const open = (options?: Partial<RaftServerOptions>) => cluster.open(1, { context, logger, ...options })
  return { cluster, clock, warnings, open }
}

describe('a member whose clock says 1970', () => {
  it('goes on from the time of its log, so that setting the clock is no jump, and reports it until then', async () => {
    const { cluster, clock, warnings, open } = createMachine()
    const firstRun = await open()
    await firstRun.close()
    clock.error = clock.epoch

    const server = await open()
    await cluster.time.sleep(3_000)
    expect(server.health).toMatchObject({ isReady: true, problems: [{ code: 'COPYCAT_CLOCK' }] })

    clock.error = 0
    await cluster.time.sleep(3_000)
    expect(server.health.problems).toEqual([])
    expect(warnings).toEqual([expect.stringContaining('clock says 1970')])
  })

  it('starts without a log, and warns of the jump when the clock is set', async () => {
    const { cluster, clock, warnings, open } = createMachine()
    clock.error = clock.epoch
    await open()

    clock.error = 0
    await cluster.time.sleep(3_000)

    expect(warnings.at(-1)).toMatch(/jumped from 1970.* to 2023/)
  })

  it('refuses to restore a backup', async () => {
    const { clock, open } = createMachine()
    clock.error = clock.epoch

    await expect(open({ restore: 'nightly.backup' })).rejects.toThrow('set the clock')
  })
})

it.each([
  [2, [/may have run early/]],
  [540, [/are due now/, /may have run early/]],
])('a member that boots %d days ahead and is then corrected warns of the steps that look wrong', async (days, expected) => {
  const { cluster, clock, warnings, open } = createMachine()
  const firstRun = await open()
  await firstRun.close()

  clock.error = days * day
  await open()
  clock.error = 0
  await cluster.time.sleep(3_000)

  expect(warnings).toEqual(expected.map((pattern): unknown => expect.stringMatching(pattern)))
})
