// An application that runs the manual's consumer loop beside a job. It prints each step, and the job outlasts the loop.
import { DistributedJobQueue, DistributedQueue, openCopycat } from '@copycat/all'
import { consume } from '../../manual/resources/snippets/queue-consumer.ts'

const copycat = await openCopycat({ dataDir: process.argv[2]! })
const previews = await copycat.create('/previews', DistributedQueue<string>)
const jobs = await copycat.create('/jobs', DistributedJobQueue<string>)

const consuming = consume(previews, async (item) => {
  console.log(`took ${item}`)
  await jobs.add(item)
})

await jobs.work(async () => {
  console.log('job started')
  await consuming
  console.log('loop stopped')

  // This call needs the event loop, which a spinning consumer would starve.
  await previews.size()
  console.log('job finished')
})

await previews.add('cat.jpg')
