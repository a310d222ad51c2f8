import * as queue from '@copycat/resources-jobs/internal'
import { expect, expectTypeOf, it } from 'vitest'
import { jobsChannel, type JobsEvent } from '../src/job-events.ts'

it('listens on the channel of the job queues, and expects only what they publish', () => {
  expect(jobsChannel).toBe(queue.jobsChannel)
  expectTypeOf<queue.JobsEvent>().toExtend<JobsEvent>()
})
