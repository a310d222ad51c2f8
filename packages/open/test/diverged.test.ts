import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Resource, type ResourceType } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { silentLogger } from '@copycat/utils'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { openCopycat } from '../src/index.ts'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'

const newPath = temporaryFiles()

afterEach(() => void vi.unstubAllEnvs())

class Add extends Command<number> {
  static readonly operation = 'add'
}

class Counter extends Resource {
  add(): Promise<number> {
    return this.submit(new Add())
  }
}

/** A counter whose handler adds `step`. */
function counterAdding(step: number): ResourceType<Counter> {
  class Machine extends StateMachine {
    readonly state = { value: 0 }

    configure(executor: Executor): void {
      executor.register(Add, () => (this.state.value += step))
    }
  }

  return Object.assign(class extends Counter {}, { type: 'counter', stateMachine: () => new Machine() })
}

const healthyCounter = counterAdding(1)
const counterWithFlippedBit = counterAdding(1 + 1_024)

/** Opens Copycat, adds once, and closes it. Returns the counter's value and the warnings about hashes. */
async function addAndStop(dataDir: string, type: ResourceType<Counter>): Promise<{ value: number; warnings: string[] }> {
  const lines: string[] = []
  const logger = { ...silentLogger, warn: (line: string) => void lines.push(line) }
  const copycat = await openCopycat({
    dataDir,
    bootstrap: 'single',
    resources: [type],
    logger,
    handleSignals: false,
    sessionTimeout: 60_000,
  })

  const counter = await copycat.create('/counter', type)
  const value = await counter.add()
  await copycat.close()

  return { value, warnings: lines.filter((line) => line.includes('hash')) }
}

/** Configures a deployed cluster of one member, and returns its data directory. */
async function deploySingleMember(): Promise<string> {
  const [port] = await freePorts(1)
  vi.stubEnv('COPYCAT_MEMBERS', `127.0.0.1:${port}`)
  vi.stubEnv('COPYCAT_ID', '1')
  vi.stubEnv('COPYCAT_SECRET', 'the secret of this one member')
  return newPath()
}

/** What `date -u +%FT%TZ` prints in the next second. No operator types it within the second of the failure. */
function nextSecond(): string {
  const millis = Math.ceil(Date.now() / 1_000) * 1_000
  return new Date(millis).toISOString().replace('.000', '')
}

/** A killed process leaves its log, but no final snapshot. */
function removeSnapshots(dataDir: string): void {
  const folder = join(dataDir, 'snapshots')
  for (const file of readdirSync(folder)) rmSync(join(folder, file))
}

describe('a member that led with a corrupted state', { timeout: 60_000 }, () => {
  it('refuses to restart, and says how to recover', { tags: 'heavy' }, async () => {
    const dataDir = await deploySingleMember()
    await addAndStop(dataDir, counterWithFlippedBit)

    const restarting = addAndStop(dataDir, healthyCounter)

    await expect(restarting).rejects.toMatchObject({
      code: 'COPYCAT_DIVERGED',
      message: expect.stringContaining('restart all members with COPYCAT_IGNORE_HASHES_BEFORE=$(date -u +%FT%TZ)'),
    })
  })

  it('recovers with a warning if the operator follows that advice', { tags: 'heavy' }, async () => {
    const dataDir = await deploySingleMember()
    await addAndStop(dataDir, counterWithFlippedBit)
    await expect(addAndStop(dataDir, healthyCounter)).rejects.toMatchObject({ code: 'COPYCAT_DIVERGED' })

    vi.stubEnv('COPYCAT_IGNORE_HASHES_BEFORE', nextSecond())
    const { value, warnings } = await addAndStop(dataDir, healthyCounter)

    expect(value).toBe(2)
    expect(warnings).toEqual([expect.stringContaining('This server is continuing')])
  })
})

it('COPYCAT_IGNORE_HASHES_BEFORE must be a date', async () => {
  const dataDir = await deploySingleMember()
  vi.stubEnv('COPYCAT_IGNORE_HASHES_BEFORE', 'yesterday')

  const opening = addAndStop(dataDir, healthyCounter)

  await expect(opening).rejects.toThrow(/COPYCAT_IGNORE_HASHES_BEFORE.* must be a date with a time zone/)
})

it('a local cluster that was killed warns if edited code has changed its past', { tags: 'heavy', timeout: 60_000 }, async () => {
  const dataDir = newPath()
  await addAndStop(dataDir, counterAdding(10))
  removeSnapshots(dataDir)

  const { value, warnings } = await addAndStop(dataDir, counterAdding(1))

  expect(value).toBe(2)
  expect(warnings).toEqual([expect.stringMatching(/'\/counter' \(counter\) ran 'add'.*give it a new revision/)])
})
