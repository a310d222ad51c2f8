import { type View, ViewCounts, ViewGroups, ViewJob, ViewJobs, ViewSchedules, ViewSettings } from '../../formats/views.ts'
import type { QueueState } from '../queue-state.ts'
import type { Schedules } from '../schedules.ts'
import { findJobs, selectJob } from './find-jobs.ts'
import { countsIn, findGroups } from './group-queries.ts'

/** Registers the queries that show a queue to applications and operators. */
export function registerViews(state: QueueState, schedules: Schedules): void {
  const { executor } = state

  // A query can come before the queue's first command at a new revision, so it goes by the cluster's revision.
  function register<Request, Result>(view: View<Request, Result>, answer: (request: Request, timeOfDay: number) => Result): void {
    executor.register(view, ({ operation, timeOfDay }) =>
      answer(view.request.accept(operation.input, executor.active.revision), timeOfDay),
    )
  }

  register(ViewJob, (selector) =>
    selectJob(state, selector.id === 0 ? { ...selector, id: state.holderOf(selector.key) } : selector),
  )
  register(ViewJobs, (request, timeOfDay) => ({
    ...findJobs(state, request),
    timeOfDay,
    hasChildren: state.families.hasChildren || !state.cleanups.isEmpty,
  }))
  register(ViewCounts, ({ group }, timeOfDay) => countsIn(state, group, timeOfDay))
  register(ViewGroups, (request, timeOfDay) => findGroups(state, request, timeOfDay))
  register(ViewSettings, () => state.settingsAt(executor.active.revision))
  register(ViewSchedules, ({ after }) => schedules.page(after))
}
