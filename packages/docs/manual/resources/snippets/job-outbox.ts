import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedJobQueue] })
const copycat = await cluster.client()
const mails = await copycat.create('/mails', DistributedJobQueue<{ to: string }>)
const day = 86_400_000
const order = { email: 'ada@example.org' }

const sent: string[] = []
await mails.work(({ data }) => void sent.push(data.to))

// This stands in for a SQL client.
const outbox = new Map<string, string>()
let canDelete = false
const pool = {
  async query(sql: string, [id, email]: string[] = []) {
    if (sql.startsWith('INSERT')) outbox.set(id!, email!)
    if (sql.startsWith('DELETE')) {
      if (!canDelete) throw new Error('the database is down')
      outbox.delete(id!)
    }

    return { rows: [...outbox].map((row) => ({ id: row[0], email: row[1] })) }
  },
}
const transaction = pool

// #region outbox
// In the SQL transaction that stores the order:
await transaction.query('INSERT INTO outbox (id, email) VALUES ($1, $2)', [randomUUID(), order.email])

async function relay() {
  const { rows } = await pool.query('SELECT id, email FROM outbox LIMIT 100')
  for (const { id, email } of rows) {
    await mails.add({ to: email }, { key: id, keyTtl: 7 * day })
    await pool.query('DELETE FROM outbox WHERE id = $1', [id])
  }
}
// #endregion outbox

// The job finishes while its row is still there.
await assert.rejects(relay(), /the database is down/)
await cluster.advance(60_000)
assert.deepEqual(sent, [order.email])

canDelete = true
await Promise.all([relay(), relay()])
await cluster.advance(60_000)
assert.deepEqual(sent, [order.email])
assert.equal(outbox.size, 0)
