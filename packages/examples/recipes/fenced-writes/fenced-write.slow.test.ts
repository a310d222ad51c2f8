import { DistributedLock } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { PGlite } from '@electric-sql/pglite'
import { expect, it, onTestFinished } from 'vitest'
import { type Database, fencedWrite } from './fenced-write.ts'

it('an instance that has lost its lock during a write cannot overwrite the next holder', async () => {
  await using cluster = await TestCluster.open({ size: 3, resources: [DistributedLock] })
  const database = await PGlite.create()
  onTestFinished(() => database.close())

  await database.query('create table settings (name text primary key, value text, token bigint)')
  const one = await cluster.client()
  const other = await cluster.client()
  const lock = await one.create('/settings/lock', DistributedLock)
  const handle = await lock.lock()
  await fencedWrite(database, handle, 'colour', 'red')

  // The write of the first instance is on its way for so long that its session ends.
  let arrive = (): void => undefined
  const slow: Database = {
    async query(text, values) {
      await new Promise<void>((resolve) => void (arrive = resolve))
      return database.query(text, values)
    },
  }

  const late = fencedWrite(slow, handle, 'colour', 'green')
  cluster.pause(one)
  const next = await cluster.until((await other.create('/settings/lock', DistributedLock)).lock())
  await fencedWrite(database, next, 'colour', 'blue')
  arrive()

  await expect(late).rejects.toThrow('another instance holds the lock')
  expect((await database.query('select value from settings')).rows).toEqual([{ value: 'blue' }])
})
