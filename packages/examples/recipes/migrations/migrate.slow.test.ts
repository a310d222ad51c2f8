import { DistributedLock } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { PGlite } from '@electric-sql/pglite'
import { expect, it, onTestFinished } from 'vitest'
import { type Database, migrate, type Migration } from './migrate.ts'

it('each migration runs once, and a failed one leaves nothing behind', async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedLock] })
  const postgres = await PGlite.create()
  onTestFinished(() => postgres.close())

  const ran: string[] = []
  const database: Database = {
    query(text, values) {
      ran.push(text)
      return postgres.query(text, values)
    },
  }

  const migrations: Migration[] = [
    { name: '1', statement: 'create table users (name text)' },
    { name: '2', statement: `insert into users values ('Ada')` },
  ]
  const instances = [await cluster.client(), await cluster.client()]
  const migrateAll = (list: Migration[]): Promise<void[]> =>
    cluster.until(Promise.all(instances.map((instance) => migrate(instance, database, list))))

  await migrateAll(migrations)

  expect(ran.filter((text) => migrations.some(({ statement }) => statement === text))).toEqual(
    migrations.map(({ statement }) => statement),
  )
  await expect(migrateAll([...migrations, { name: '3', statement: 'drop table nothing' }])).rejects.toThrow('does not exist')
  expect((await postgres.query('select name from migrations')).rows).toEqual([{ name: '1' }, { name: '2' }])
  expect((await postgres.query('select name from users')).rows).toEqual([{ name: 'Ada' }])
})
