// A test file of an application, for `node --test`.
import { strictEqual } from 'node:assert'
import { after, test } from 'node:test'
import { DistributedJobQueue, openCopycat } from '@copycat/all'

const copycat = await openCopycat()
after(() => copycat.close())

void test('runs its own job', async () => {
  const jobs = await copycat.create('/jobs', DistributedJobQueue)
  const { id } = await jobs.add(0)
  await jobs.work(() => 'faked')
  strictEqual(await jobs.result(id), 'faked')
})
