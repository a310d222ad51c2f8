// A service with a watched map, an election and a job queue, for the tests of how such a service stops.
import { setTimeout } from 'node:timers/promises'
import { DistributedJobQueue, DistributedLeaderElection, DistributedMap, drainOnSignals, openCopycat } from '@copycat/all'

const copycat = await openCopycat()
drainOnSignals(copycat)

const settings = await copycat.create('/settings', DistributedMap<string, number>)
await settings.setIfAbsent('seconds between reports', 1)

async function showSettings(): Promise<void> {
  for await (const change of settings.watch({ initial: true })) {
    if (change.type !== 'gap') console.log(`${change.key}: ${change.value}`)
  }
}

void showSettings()

const reports = await copycat.create('/reports', DistributedJobQueue<string>)
const election = await copycat.create('/planner', DistributedLeaderElection)
await election.onElection(async (epoch, signal) => {
  console.log(`this instance plans the reports (epoch ${epoch})`)
  signal.addEventListener('abort', () => console.log('this instance plans no more reports'))
  while (!signal.aborted) {
    await reports.add(`report of ${new Date().toISOString()}`)
    await setTimeout(1000 * Number(await settings.get('seconds between reports')), undefined, { signal })
  }
})

await reports.work(async (job) => {
  console.log('writing the', job.data)
  await setTimeout(2000)
})
