import {
  CountGroup,
  CountJobs,
  CountWithWaits,
  FindGroups,
  FindJobs,
  FindLinkedJobs,
  GetJob,
  ListGroups,
  ListJobs,
  ListSchedules,
  ReadJob,
  ReadLinkedJob,
  ReadSettings,
  ReadSettingsWithTurns,
} from '../../formats/retired/operations.ts'
import type { FoundJobs, SearchRequest } from '../../formats/selection-operations.ts'
import type { LinkedJob } from '../../formats/workflow-records.ts'
import { withoutStory } from './stories.ts'
import type { QueueState } from '../queue-state.ts'
import type { Schedules } from '../schedules.ts'
import { findJobs, selectJob } from './find-jobs.ts'
import { countsIn, findGroups } from './group-queries.ts'

/** Registers the queries of revisions 1 to 3. They answer as the views do, and their codecs leave out what they lack. */
export function registerRetiredQueries(state: QueueState, schedules: Schedules): void {
  const { executor } = state

  const find = (request: SearchRequest): FoundJobs<LinkedJob> => {
    const { jobs, next } = findJobs(state, request)
    return { jobs: jobs.map((job) => withoutStory(state, job)), next }
  }

  for (const type of [GetJob, ReadJob, ReadLinkedJob])
    executor.register(type, ({ operation }) => {
      const job = selectJob(state, operation.input)
      return job && withoutStory(state, job)
    })

  executor.register(ListJobs, ({ operation, timeOfDay }) => {
    const page = find({ ...operation.input, name: '', group: '', enteredBy: 0, text: '' })
    return { jobs: page.jobs, hasMore: page.next !== 0, timeOfDay }
  })
  executor.register(FindJobs, ({ operation }) => find(operation.input))
  executor.register(FindLinkedJobs, ({ operation }) => find(operation.input))

  executor.register(CountJobs, ({ timeOfDay }) => countsIn(state, '', timeOfDay))
  executor.register(CountGroup, ({ operation, timeOfDay }) => countsIn(state, operation.input, timeOfDay))
  executor.register(CountWithWaits, ({ operation, timeOfDay }) => countsIn(state, operation.input, timeOfDay))

  executor.register(ListGroups, ({ operation: { input }, timeOfDay }) =>
    findGroups(state, { ...input, only: undefined }, timeOfDay),
  )
  executor.register(FindGroups, ({ operation: { input }, timeOfDay }) =>
    findGroups(state, { ...input, only: input.kind }, timeOfDay),
  )

  executor.register(ReadSettings, () => state.settingsAt(executor.active.revision))
  executor.register(ReadSettingsWithTurns, () => ({
    settings: state.settingsAt(executor.active.revision),
    fairGroups: state.ready.isFair,
  }))
  executor.register(ListSchedules, ({ operation }) => schedules.page(operation.input))
}
