import assert from 'node:assert/strict'
import { append, checkEntries, type LogCase, synced, withLog } from '../../test/conformance/log-setup.ts'

/** Cases about snapshots, the order of writes, and power cuts. */
export const durabilityCases: readonly LogCase[] = [
  withLog('work that must be durable first ends before later entries count as synced, and readers do not wait', async (log) => {
    append(log, 1, [1])
    await synced(log)

    const { promise: work, resolve: finish } = Promise.withResolvers<void>()
    log.wait(() => work)
    append(log, 2, [1])
    const later = synced(log)

    try {
      await checkEntries(log, 1, 2)
      assert.equal(log.syncedIndex, 1)
    } finally {
      // Unblock the pending work. Otherwise closing the log would wait for ever.
      finish()
    }

    await later
    assert.equal(log.syncedIndex, 2)
  }),
  withLog('after work that has failed, nothing becomes durable, and every sync says so', async (log) => {
    append(log, 1, [1])
    await synced(log)

    log.wait(() => Promise.reject(new Error('the vote could not be stored')))
    append(log, 2, [1])

    await assert.rejects(synced(log))
    await assert.rejects(synced(log))
    assert.equal(log.syncedIndex, 1)
  }),
  withLog(
    'a compaction removes no entry above its index, and the log knows the term before its first entry',
    async (log, setup) => {
      for (let term = 1; term <= 100; term++) append(log, term, [1], 1_000)
      await synced(log)

      await setup.snapshot({ index: 60, term: 60 })
      log.compact(60)

      const { start } = log
      assert.ok(start.index <= 60)
      assert.equal(start.term, start.index)
      assert.equal(log.term(start.index), start.term)
      await checkEntries(log, start.index + 1, 100, 1_000)

      append(log, 101, [1], 1_000)
      await log.close()

      const again = await setup.open()
      assert.ok(again.start.index <= 60)
      assert.equal(again.lastIndex, 101)
      await checkEntries(again, 61, 101, 1_000)
    },
  ),
  withLog('a reset removes all entries, and the log goes on after the snapshot', async (log, setup) => {
    append(log, 1, [5, 5])
    await synced(log)

    const position = { index: 50, term: 7 }
    await setup.snapshot(position)
    log.reset(position)
    assert.deepEqual([log.start, log.lastIndex, log.lastTerm, log.term(50)], [position, 50, 7, 7])
    assert.deepEqual(log.termRuns(), [])

    append(log, 8, [3])
    await synced(log)
    assert.equal(log.syncedIndex, 53)
    await log.close()

    const again = await setup.open()
    assert.deepEqual([again.start, again.lastIndex, again.term(50)], [position, 53, 7])
    await checkEntries(again, 51, 53)
  }),
  withLog('the size of the entries grows with them, and is 0 after the last one', async (log) => {
    append(
      log,
      1,
      Array.from({ length: 30 }, () => 1),
      1_000,
    )
    await synced(log)

    const sizes = [1, 10, 20, 30].map((index) => log.bytesFrom(index))
    assert.ok(sizes[0]! >= 30_000)
    assert.ok(sizes[3]! >= 1_000)
    assert.deepEqual(
      [...sizes].sort((a, b) => b - a),
      sizes,
    )
    assert.equal(log.bytesFrom(31), 0)
    assert.ok(log.bytesOnDisk >= sizes[0]!)
  }),
  withLog(
    'synced entries survive a power cut, and of the others only the first ones can',
    async (log, setup) => {
      append(log, 1, [5, 5])
      await synced(log)
      append(log, 2, [5, 5])
      await setup.powerCut!()

      const again = await setup.open()
      assert.ok(again.lastIndex >= 10)
      await checkEntries(again, 1, again.lastIndex)

      append(again, 3, [2])
      await synced(again)
      const { lastIndex } = again
      await setup.powerCut!()

      const last = await setup.open()
      assert.equal(last.lastIndex, lastIndex)
      await checkEntries(last, 1, lastIndex)
    },
    'powerCut',
  ),
  withLog(
    'entries that were truncated do not come back after a power cut',
    async (log, setup) => {
      append(log, 1, [10, 10])
      await synced(log)

      log.truncate(5)
      append(log, 2, [1])
      await synced(log)
      await setup.powerCut!()

      const again = await setup.open()
      assert.deepEqual([again.lastIndex, again.term(4), again.term(5)], [5, 1, 2])
      await checkEntries(again, 1, 5)
    },
    'powerCut',
  ),
]
