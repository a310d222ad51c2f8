// @module-tag heavy
import { readFileSync } from 'node:fs'
import { type Copycat, DistributedJobQueue, DistributedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'

/** Enough that the tables of an empty resource hardly count. */
const count = 6_000
const MiB = 1024 * 1024

/** The quotas that the manual's page on memory gives for the two rows, in bytes. */
const quotas = [280 * MiB, 1024 * MiB]

/** The share of the quota at which the example alert fires. */
const alertShare = 0.7

const keys = Array.from({ length: count }, (_, at) => String(at).padStart(10, '0'))

async function addEntries(copycat: Copycat): Promise<void> {
  const map = await copycat.create('/map', DistributedMap<string, string>)
  await Promise.all(keys.map((key) => map.set(key, key.repeat(9))))
}

async function addJobs(copycat: Copycat): Promise<void> {
  const queue = await copycat.create('/jobs', DistributedJobQueue<string>)
  await Promise.all(keys.map((key) => queue.add(key.repeat(10))))
}

/** The numbers of one of the last columns of a page's table. @param column -1 is the last one. */
function promised(page: string, column: number): number[] {
  const rows = readFileSync(new URL(page, import.meta.url), 'utf8').match(/\| \d GiB \|.*(?= \|$)/gm) ?? []
  return rows.map((row) => Number(row.split(' | ').at(column)!.replaceAll(',', '')))
}

it.each([
  ['entries', addEntries, -2],
  ['waiting jobs', addJobs, -1],
])('as many %s as the manual and the README say stay just below the alert', async (_, fill, column) => {
  await using cluster = await TestCluster.open({ resources: [DistributedMap, DistributedJobQueue] })
  await fill(await cluster.client())
  await cluster.advance(10_000)
  const bytesEach = cluster.replica(1).server.status.memory!.usedBytes / count

  const numbers = promised('../manual/operations/memory.md', column)
  // The README quotes the row for 4 GiB.
  expect(readFileSync(new URL('../../../README.md', import.meta.url), 'utf8')).toContain(`${numbers[1]! / 1e6} million`)
  for (const [row, quota] of quotas.entries()) {
    const share = (numbers[row]! * bytesEach) / quota
    expect(share).toBeLessThan(alertShare)
    expect(share).toBeGreaterThan(0.8 * alertShare)
  }
})
