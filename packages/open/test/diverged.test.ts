import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Resource, type ResourceType } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { silentLogger } from '@copycat/utils'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { afterEach, expect, it, vi } from 'vitest'
import { type CopycatInstance, openCopycat } from '../src/index.ts'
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

/** A counter whose handler adds whatever `step` returns. */
function counter(step: () => number): ResourceType<Counter> {
  class Machine extends StateMachine {
    readonly state = { value: 0 }

    configure(executor: Executor): void {
      executor.register(Add, () => (this.state.value += step()))
    }
  }

  return Object.assign(class extends Counter {}, { type: 'counter', stateMachine: () => new Machine() })
}

/** Opens Copycat, and adds once. @returns the instance, the counter's value, and the warnings about hashes. */
async function add(dataDir: string, step: () => number): Promise<[CopycatInstance, number, string[]]> {
  const type = counter(step)
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (line: string) => void (line.includes('hash') && warnings.push(line)) }
  const copycat = await openCopycat({ dataDir, resources: [type], logger, handleSignals: false, sessionTimeout: 60_000 })
  return [copycat, await (await copycat.create('/counter', type)).add(), warnings]
}

it('a member that led with a corrupted state recovers with the variable that its error names', { timeout: 60_000 }, async () => {
  const dataDir = newPath()
  const [port] = await freePorts(1)
  vi.stubEnv('COPYCAT_MEMBERS', `127.0.0.1:${port}`)
  vi.stubEnv('COPYCAT_ID', '1')
  vi.stubEnv('COPYCAT_SECRET', 'the secret of this one member')

  // A flipped bit.
  await (await add(dataDir, () => 1 + 1_024))[0].close()
  const error = await add(dataDir, () => 1).catch((cause: unknown) => cause)
  expect(error).toMatchObject({ code: 'COPYCAT_DIVERGED' })

  const [, variable] = /restart all members with (\w+)=\$\(date -u \+%FT%TZ\)/.exec((error as Error).message)!

  // That command prints whole seconds, and no operator types it within the second of the failure.
  const second = Math.ceil(Date.now() / 1_000) * 1_000
  vi.stubEnv(variable!, new Date(second).toISOString().replace('.000', ''))
  const [copycat, value, warnings] = await add(dataDir, () => 1)
  await copycat.close()
  expect(value).toBe(2)
  expect(warnings).toEqual([expect.stringContaining('This server is continuing')])

  vi.stubEnv(variable!, 'yesterday')
  await expect(add(dataDir, () => 1)).rejects.toThrow(/COPYCAT_IGNORE_HASHES_BEFORE.* must be a date with a time zone/)
})

it('a local cluster that was killed warns if edited code has changed its past', { timeout: 60_000 }, async () => {
  const dataDir = newPath()

  await (await add(dataDir, () => 10))[0].close()

  // A killed process leaves its log, but no final snapshot.
  for (const file of readdirSync(join(dataDir, 'snapshots'))) rmSync(join(dataDir, 'snapshots', file))
  const [copycat, value, warnings] = await add(dataDir, () => 1)
  await copycat.close()

  expect(value).toBe(2)
  expect(warnings).toEqual([expect.stringMatching(/'\/counter' \(counter\) ran 'add'.*give it a new revision/)])
})
