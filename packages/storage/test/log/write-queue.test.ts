import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { Block } from '@copycat/raft-types'
import type { Log } from '../../src/log/log.ts'
import type { MemberStorage } from '../../src/member/member-storage.ts'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expect, it } from 'vitest'
import { bootstrapAlone } from '../steps.ts'

/** Runs its tasks one by one, when the test says so. */
class SteppedContext extends SystemContext {
  private readonly tasks: (() => void)[] = []

  override execute(task: () => void): void {
    this.tasks.push(task)
  }

  step(): void {
    this.tasks.shift()!()
  }
}

async function open(context: SystemContext): Promise<{ readonly member: MemberStorage; readonly log: Log }> {
  const storage = new Storage({ directory: 'data', fileSystem: new MemoryFileSystem() })
  const member = await storage.open({ memberId: 1, context, logger: silentLogger })
  await bootstrapAlone(member)
  return { member, log: await member.openLog() }
}

function noop(firstIndex: number): Block {
  return { kind: 'noop', firstIndex, count: 1, term: 1, time: 1, body: new Uint8Array(0), bodyCrc: 0 }
}

it('counts no entry as synced that was written between a sync and its callback', async () => {
  const context = new SteppedContext()
  const { log } = await open(context)

  log.append(noop(1))
  log.sync(() => undefined)
  context.step()
  context.step() // The queue runs: entry 1 is written, and its sync begins.
  log.sync(() => undefined)
  context.step()

  // The first sync ends. Nothing is left to sync, so the second callback is due.
  await new Promise((resolve) => setImmediate(resolve))
  expect(log.syncedIndex).toBe(1)

  log.append(noop(2))
  context.step() // The queue runs: entry 2 is written.
  context.step() // The second callback runs.
  expect(log.syncedIndex).toBe(1)
})
