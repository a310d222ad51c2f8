import assert from 'node:assert/strict'
import { DistributedLeaderElection } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedLeaderElection] })
const copycat = await cluster.client()
const other = await cluster.client()
const log: string[] = []

async function planReports(epoch: number, signal: AbortSignal): Promise<void> {
  log.push(`epoch ${epoch}`)
  await new Promise((stopped) => signal.addEventListener('abort', stopped))
}

// #region job
const election = await copycat.create('/planner', DistributedLeaderElection<string>)
await election.onElection(
  async (epoch, signal) => {
    await planReports(epoch, signal)
  },
  { data: 'http://10.0.0.7:8080' },
)
// #endregion job
await cluster.advance(10)

// #region who
const planner = await other.create('/planner', DistributedLeaderElection<string>)
console.log((await planner.leader())?.data) // http://10.0.0.7:8080
// #endregion who
assert.equal((await planner.leader())?.data, 'http://10.0.0.7:8080')

await planner.onElection(planReports)
await cluster.kill(copycat)
await cluster.advance(10_000)
assert.equal(log.length, 2)
