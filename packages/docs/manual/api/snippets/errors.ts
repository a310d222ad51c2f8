import assert from 'node:assert/strict'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import { CopycatError } from '@copycat/utils'

await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
const copycat = await cluster.client()
const paid = await copycat.create('/paid', DistributedMap<string, boolean>)

// #region outcome
async function markPaid(order: string): Promise<void> {
  try {
    await paid.set(order, true, { timeout: 1000 })
  } catch (error) {
    if (!CopycatError.is(error) || !(error.retryable || error.outcome === 'unknown')) throw error
    // Marking an order as paid twice is harmless, so it is safe to retry even if the outcome is unknown.
    await paid.set(order, true)
  }
}
// #endregion outcome

await cluster.kill(1)
const marked = markPaid('17')
await cluster.advance(2000)
await cluster.restart(1)
await cluster.until(marked)
assert.equal(await paid.get('17'), true)
