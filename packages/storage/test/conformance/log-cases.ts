import assert from 'node:assert/strict'
import type { Block } from '@copycat/raft-types'
import { append, blockOf, checkEntries, type LogCase, synced, withLog } from './log-setup.ts'

/** Cases about appending, reading and truncating. */
export const logCases: readonly LogCase[] = [
  withLog('a new log starts after index 0 of term 0', async (log) => {
    const { start, lastIndex, lastTerm, lastTime, syncedIndex } = log

    assert.deepEqual(
      { start, lastIndex, lastTerm, lastTime, syncedIndex },
      {
        start: { index: 0, term: 0 },
        lastIndex: 0,
        lastTerm: 0,
        lastTime: 0,
        syncedIndex: 0,
      },
    )
    assert.equal(log.term(0), 0)
    assert.deepEqual(log.termRuns(), [])
    assert.deepEqual(await log.read(1, 1_000), [])
  }),
  withLog('readers see a block as soon as it is appended', async (log) => {
    append(log, 1, [2, 3])
    append(log, 4, [1])

    assert.deepEqual([log.lastIndex, log.lastTerm, log.lastTime], [6, 4, 1_006])
    assert.deepEqual(
      [1, 5, 6].map((index) => log.term(index)),
      [1, 1, 4],
    )
    assert.deepEqual(log.termRuns(), [
      { firstIndex: 1, term: 1 },
      { firstIndex: 6, term: 4 },
    ])

    await checkEntries(log, 1, 6)
  }),
  withLog('a block must follow the last one, in index and term', async (log) => {
    append(log, 2, [3])

    for (const wrong of [blockOf(3, 1, 2), blockOf(5, 1, 2), blockOf(4, 1, 1)]) assert.throws(() => log.append(wrong))
    assert.throws(() => log.term(4))
    assert.equal(log.lastIndex, 3)

    append(log, 2, [1])
    await synced(log)
    await checkEntries(log, 1, 4)
  }),
  withLog('blocks are cut to the entries that were asked for, and one comes in any case', async (log) => {
    append(log, 1, [10, 10, 10])
    await synced(log)
    const shapes = async (from: number, maxBytes: number, through?: number): Promise<readonly number[][]> =>
      (await log.read(from, maxBytes, through)).map(({ firstIndex, count }) => [firstIndex, count])

    assert.deepEqual(await shapes(5, 100_000, 23), [
      [5, 6],
      [11, 10],
      [21, 3],
    ])
    assert.deepEqual(await shapes(12, 1, 13), [[12, 2]])
    assert.equal((await shapes(1, 1)).length, 1)
    assert.deepEqual(await shapes(31, 1_000), [])

    await checkEntries(log, 5, 23)
  }),
  withLog('what is in memory is the same as what is on disk', async (log) => {
    append(log, 1, [4, 4])
    await synced(log)
    const recent = log.recent(2, 100_000, 7)

    if (recent !== undefined) assert.deepEqual(plain(recent), plain(await log.read(2, 100_000, 7)))
    assert.deepEqual(log.recent(9, 1_000) ?? [], [])
  }),
  withLog('sync answers in the order of the calls, never at once, and then everything before it is durable', async (log) => {
    const answers: number[] = []
    for (let index = 1; index <= 5; index++) {
      append(log, 1, [1])
      log.sync((error) => {
        assert.equal(error, undefined)
        assert.ok(log.syncedIndex >= index)
        answers.push(index)
      })
    }
    assert.deepEqual(answers, [])

    await synced(log)
    assert.deepEqual(answers, [1, 2, 3, 4, 5])
  }),
  withLog('a truncation removes entries, also in the middle of a block, and others take their place', async (log, setup) => {
    append(log, 1, [5, 5, 5])
    await synced(log)
    log.truncate(8)
    assert.deepEqual([log.lastIndex, log.lastTerm], [7, 1])
    assert.ok(log.syncedIndex <= 7)

    append(log, 3, [4])
    await checkEntries(log, 1, 11)
    await synced(log)
    await log.close()

    const again = await setup.open()
    assert.deepEqual([again.lastIndex, again.term(7), again.term(8)], [11, 1, 3])

    await checkEntries(again, 1, 11)
  }),
  withLog('a truncation after the last entry changes nothing', async (log) => {
    append(log, 1, [3])
    log.truncate(4)
    await synced(log)
    await checkEntries(log, 1, 3)
  }),
  withLog('a closed log has everything that was appended when it is opened again', async (log, setup) => {
    for (let term = 1; term <= 40; term++) append(log, term, [1, 2])
    await log.close()
    const again = await setup.open()

    assert.deepEqual([again.lastIndex, again.lastTerm, again.syncedIndex], [120, 40, 120])
    assert.deepEqual(again.termRuns().length, 40)
    assert.equal(again.recovery.entries, 120)

    await checkEntries(again, 1, 120)
  }),
  withLog('a single entry may be larger than any other', async (log, setup) => {
    append(log, 1, [1])
    append(log, 1, [1], 3_000_000)
    await synced(log)
    await log.close()
    await checkEntries(await setup.open(), 2, 2, 3_000_000)
  }),
  withLog('the blocks of configurations are known after opening', async (log, setup) => {
    append(log, 1, [2])
    log.append({ ...blockOf(3, 1, 1), kind: 'configuration' })
    append(log, 1, [2])
    await log.close()
    const { recovery } = await setup.open()

    assert.deepEqual(plain(recovery.configurations), plain([{ ...blockOf(3, 1, 1), kind: 'configuration' }]))
  }),
]

/** Blocks that can be compared, whatever kind of `Uint8Array` they have. */
function plain(blocks: readonly Block[]): unknown {
  return blocks.map((block) => ({ ...block, body: Buffer.from(block.body).toString('hex') }))
}
