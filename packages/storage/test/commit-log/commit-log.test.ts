import { silentLogger, SystemContext } from '@copycat/utils'
import { tuned } from '@copycat/utils/flow'
import { describe, expect, it, vi } from 'vitest'
import { CommitLog, MemoryFileSystem, Storage } from '../../src/index.ts'

const directory = '/log'
const open = (fileSystem: MemoryFileSystem): Promise<CommitLog> =>
  CommitLog.open({ directory, fileSystem, maxSegmentSize: 4096, ...tuned({ cacheBytes: 0 }) })

/** Appends entries of 500 bytes, each filled with its number. */
const append = (log: CommitLog, numbers: readonly number[]): Promise<number[]> =>
  Promise.all(numbers.map((number) => log.append(new Uint8Array(500).fill(number))))

const range = (from: number, through: number): number[] => Array.from({ length: through - from + 1 }, (_, at) => from + at)

const numbersIn = (log: CommitLog): Promise<(number | undefined)[]> =>
  Promise.all(range(log.firstIndex, log.lastIndex).map(async (index) => (await log.get(index))?.[499]))

describe('CommitLog', () => {
  it('numbers its entries from 1, and shares no bytes with its caller', async () => {
    await using log = await CommitLog.open({ level: 'MEMORY' })
    const bytes = Uint8Array.of(1, 2)
    const appended = Promise.all([log.append(bytes), log.append(new Uint8Array(0))])

    bytes.fill(9)
    expect(await appended).toEqual([1, 2])

    const returned = await log.get(1)
    returned!.fill(9)
    const entries = await Promise.all(range(0, 3).map((index) => log.get(index)))
    expect(entries).toEqual([undefined, Uint8Array.of(1, 2), new Uint8Array(0), undefined])
  })

  it.each([
    ['append', (log: CommitLog) => append(log, [41]), range(1, 41)],
    ['truncate', (log: CommitLog) => log.truncate(12), range(1, 11)],
    ['compact', (log: CommitLog) => log.compact(25), range(26, 40)],
    [
      'overlapping calls',
      (log: CommitLog) => Promise.all([log.truncate(30), append(log, [70, 71, 72]), log.compact(30), log.compact(5)]),
      [71, 72],
    ],
  ])('keeps the effect of %s through a power cut', async (_, change, expected) => {
    const fileSystem = new MemoryFileSystem()
    const log = await open(fileSystem)

    await append(log, range(1, 40))
    await change(log)
    expect(await numbersIn(log)).toEqual(expected)

    fileSystem.powerCut()

    // The old log may still be deleting segments, which a process that has lost its power could not do.
    for (const method of ['unlink', 'rename'] as const) vi.spyOn(fileSystem, method).mockRejectedValue(new Error('no power'))
    await log.close().catch(() => undefined)
    vi.restoreAllMocks()

    await using again = await open(fileSystem)
    expect(await numbersIn(again)).toEqual(expected)
  })

  it('frees segments when it is compacted, and continues its numbers when it is empty', async () => {
    const fileSystem = new MemoryFileSystem()
    const segments = async (): Promise<number> =>
      (await fileSystem.list(`${directory}/log`)).filter((name) => name.endsWith('.seg')).length
    const log = await open(fileSystem)

    await append(log, range(1, 40))
    expect(await segments()).toBeGreaterThan(4)

    await Promise.all([log.compact(40), log.close()])
    expect(await segments()).toBe(1)

    await using again = await open(fileSystem)
    expect(again.firstIndex).toBe(41)
    expect(await again.get(40)).toBeUndefined()
    expect(await append(again, [1])).toEqual([41])
  })

  it('rejects indexes outside of the log, entries that are no bytes, and calls after close', async () => {
    const log = await CommitLog.open({ level: 'MEMORY' })
    await append(log, [1, 2, 3])
    const compacted = log.compact(2)
    for (const call of [() => log.truncate(2), () => log.compact(4), () => log.get(1.5), () => log.append('text' as never)])
      await expect(call()).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })

    await Promise.all([compacted, log.close()])
    await expect(append(log, [4])).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  })

  it('does not open the directory of a server', async () => {
    const fileSystem = new MemoryFileSystem()
    const server = { memberId: 1, context: new SystemContext(), logger: silentLogger }

    const member = await new Storage({ directory, fileSystem }).open(server)
    await member.close()

    await expect(open(fileSystem)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_MISMATCH' })
  })
})
