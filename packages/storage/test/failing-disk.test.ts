import { silentLogger, SystemContext, type Timer } from '@copycat/utils'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { MemoryFileSystemFaults } from '../src/memory-file-system.ts'
import { expect, it, vi } from 'vitest'
import { bootstrapAlone } from './steps.ts'

const context = new SystemContext()

/** Opens a member's directory and its log, as a server does. */
async function open(fileSystem: MemoryFileSystem): Promise<void> {
  const member = await new Storage({ directory: 'data', fileSystem, maxSegmentSize: 4_096 }).open({
    memberId: 1,
    context,
    logger: silentLogger,
  })
  try {
    await bootstrapAlone(member)
    await member.openLog()
  } finally {
    await member.close()
  }
}

it.each(['EIO: i/o error', 'ENOSPC: no space left on device'])(
  'reports %s with code, outcome, directory and cause, whichever operation fails',
  { tags: 'heavy' },
  async (message) => {
    for (const isNew of [true, false]) {
      for (let step = 1, isOver = false; !isOver; step++) {
        const faults: MemoryFileSystemFaults = {}
        const fileSystem = new MemoryFileSystem(faults)
        if (!isNew) await open(fileSystem)

        const cause = new Error(message)
        let steps = 0
        faults.before = () => {
          if (++steps === step) throw cause
        }

        const error = await open(fileSystem).then(
          () => undefined,
          (reason: unknown) => reason,
        )
        isOver = steps < step

        // The spare file is optional: the log opens without it.
        if (error === undefined) continue
        expect(error).toMatchObject({
          code: 'COPYCAT_STORAGE_FAILED',
          outcome: 'not-applied',
          cause,
          message: expect.stringMatching(new RegExp(`^data .*: ${message}$`)),
        })
      }
    }
  },
)

/** All its timers are due at once. */
class ImpatientContext extends SystemContext {
  override timer(_at: number, callback: () => void): Timer {
    return super.timer(0, callback)
  }
}

it.each(['write', 'sync'] as const)('reports a %s that fails even if no caller waits for it', async (operation) => {
  const faults: MemoryFileSystemFaults = {}
  const member = await new Storage({ directory: 'data', fileSystem: new MemoryFileSystem(faults) }).open({
    memberId: 1,
    context: new ImpatientContext(),
    logger: silentLogger,
  })
  await bootstrapAlone(member)
  const failed = vi.fn()
  const log = await member.openLog({ failed })
  const cause = new Error('EIO: i/o error')

  const body = new Uint8Array(8)
  log.append({ kind: 'noop', firstIndex: 1, count: 1, term: 1, time: 1, body, bodyCrc: context.checksum(body) })
  log.sync(() => {
    // Everything is durable. The next operation is the log's own: it writes a mark that says how much is synced.
    faults.before = (next) => {
      if (next === operation) throw cause
    }
  })
  await vi.waitUntil(() => failed.mock.calls.length > 0, { timeout: 10_000, interval: 1 })

  expect(failed.mock.calls[0]![0]).toMatchObject({ code: 'COPYCAT_STORAGE_FAILED', outcome: 'unknown', cause })

  await member.close().catch(() => undefined)
})
