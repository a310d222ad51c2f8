// @module-tag lengthy
import type { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add, Get } from '../counter.ts'

async function segmentsOn(disk: MemoryFileSystem) {
  const names = await disk.list('data/log')
  return names.filter((name) => name.endsWith('.seg')).toSorted()
}

/** Three stopped members, whose newest segments hold a part of the total. */
async function stoppedCluster() {
  const disks = memoryDisks(3)
  const cluster = new Cluster(disks)
  onTestFinished(() => cluster.close())
  await cluster.openAll()

  const client = await cluster.client()
  let total = 0
  for (let hasTwo = false; !hasTwo && total < 5_000; total++) {
    await client.submit(new Add(1))
    const segments = await Promise.all(disks.map(segmentsOn))
    hasTwo = segments.every(({ length }) => length > 1)
  }
  await client.submit(new Add(100))
  await client.close()
  await cluster.time.sleep(1_000)
  await cluster.closeServers()

  /** Returns a function that puts the segment back. */
  async function takeNewest(disk: MemoryFileSystem) {
    const segments = await segmentsOn(disk)
    const path = `data/log/${segments.at(-1)}`
    await disk.rename(path, 'elsewhere/segment')
    return () => disk.rename('elsewhere/segment', path)
  }

  return { cluster, disks, takeNewest, total: total + 100 }
}

describe('members without their newest segment', { tags: 'heavy' }, () => {
  it('serve nothing if all lack it, and lose nothing when it is put back', async () => {
    const { cluster, disks, takeNewest, total } = await stoppedCluster()
    const putBacks = await Promise.all(disks.map(takeNewest))

    const starts = await Promise.allSettled([1, 2, 3].map((id) => cluster.open(id)))
    const refused = { status: 'rejected', reason: { message: expect.stringContaining('the newest segment is missing') } }
    expect(starts).toMatchObject([refused, refused, refused])

    for (const putBack of putBacks) await putBack()
    await cluster.openAll()
    const client = await cluster.client()
    expect(await client.submit(new Get())).toBe(total)
  })

  it('are repaired by the third member, also if that comes late', async () => {
    const { cluster, disks, takeNewest, total } = await stoppedCluster()
    for (const disk of disks.slice(1)) await takeNewest(disk)

    const opening = [2, 3].map((id) => cluster.open(id, { openTimeout: 60_000 }))
    await cluster.time.sleep(10_000)
    await Promise.all([cluster.open(1, { openTimeout: 50_000 }), ...opening])

    const client = await cluster.client()
    expect(await client.submit(new Get())).toBe(total)
    await cluster.time.waitFor(() => expect(cluster.allServers.map(({ health }) => health.isReady)).toEqual([true, true, true]))
  })
})
