// Migrates a database when the instances of an application start. One instance does it, and the others wait.
import { type Copycat, DistributedLock } from '@copycat/all'

/** One connection, such as a `Client` of `pg`. */
export interface Database {
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[] }>
}

export interface Migration {
  readonly name: string
  readonly statement: string
}

/** Call this before the application uses the database. It resolves when all migrations are done, here or elsewhere. */
export async function migrate(copycat: Copycat, database: Database, migrations: readonly Migration[]): Promise<void> {
  const lock = await copycat.create('/migrations', DistributedLock)
  await using handle = await lock.lock()
  await database.query('create table if not exists migrations (name text primary key)')

  for (const { name, statement } of migrations) {
    // Without the lock, another instance may be migrating already.
    handle.signal.throwIfAborted()

    const applied = await database.query('select 1 from migrations where name = $1', [name])
    if (applied.rows.length > 0) continue

    await database.query('begin')
    try {
      // If the lock is lost during a migration, the primary key refuses the second one.
      await database.query('insert into migrations values ($1)', [name])
      await database.query(statement)
      await database.query('commit')
    } catch (error) {
      await database.query('rollback')
      throw error
    }
  }
}
