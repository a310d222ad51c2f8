import { type ChildWait, isOpen, type ModelChild, type ModelJob, type ModelState } from './model-state.ts'

// Questions about the parents and children of the model. None of them changes it.

/** The job as its parent has it, unless that will never read it. */
export function childOf(state: ModelState, job: ModelJob): ModelChild | undefined {
  const { parent } = job
  return parent === undefined || isReleased(parent) || !state.jobs.has(parent.id) ? undefined : copyOf(job)
}

export function hasUnfinishedChildren({ children }: ModelJob): boolean {
  return children.some(({ state }) => state === 'unfinished')
}

export function hasChildIn({ jobs }: ModelState, { children }: ModelJob, group: string | undefined): boolean {
  return children.some(({ id, state }) => state === 'unfinished' && jobs.get(id)!.options.group === group)
}

/** The job's latest wait for children, unless it has gone on to another step or wait. */
export function openWaitOf(state: ModelState, job: ModelJob): ChildWait | undefined {
  const { childWait: wait, steps, interruptions } = job
  if (wait === undefined || wait.isClosed || isReleased(job) || isUndone(job) || !state.has('mendedChildren')) return undefined

  // Of a wait from before revision 4, the queue knows only the step.
  if (steps.size <= wait.position) return wait.isOld ? undefined : wait

  // An interrupted attempt may have been in the middle of the next step.
  return steps.size === wait.position + 1 && interruptions === 0 ? wait : undefined
}

/** Whether a parent has acted on a child's outcome, or is in the attempt that has learnt it. */
export function hasActedOn(state: ModelState, parent: ModelJob, { toldBy }: ModelChild): boolean {
  if (isUndone(parent)) return true
  if (toldBy === undefined) return false
  if (toldBy !== openWaitOf(state, parent)) return true
  return parent.state === 'active' && parent.attempt!.token === toldBy.token && !toldBy.isParentRetried
}

/** Whether a bulk retry must skip a failed job, because its parent, or that of a failed ancestor, has gone on without it. */
export function isWrittenOff(state: ModelState, job: ModelJob): boolean {
  const { parent } = job
  if (!state.has('mendedChildren') || parent === undefined) return false
  if (job.isWrittenOff) return true

  const child = copyOf(job)
  if (child === undefined || !state.jobs.has(parent.id)) return false
  if (isBeingCancelled(parent) || hasActedOn(state, parent, child)) return true
  return parent.state === 'failed' && isWrittenOff(state, parent)
}

/** The jobs that must be cancelled because of a cancelled ancestor, and aren't yet. */
export function orphans(state: ModelState): ModelJob[] {
  const found: ModelJob[] = []
  const parents = new Set(state.cancelledParents)
  for (const parent of parents) {
    for (const child of parent.children) {
      const job = state.jobs.get(child.id)
      if (job === undefined || (child.state !== 'unfinished' && child.state !== 'failed')) continue

      if (child.state === 'failed' && !isReleased(job)) parents.add(job)
      if (isOpen(job) ? !isBeingCancelled(job) : job.state === 'failed' && state.has('failedChildrenCancel')) found.push(job)
    }
  }
  return found
}

/** Whether a job waits for itself, by way of its children and of the jobs that may hold their ordered groups. */
export function waitsForItself(state: ModelState, start: ModelJob): boolean {
  const holders = [...state.jobs.values()].filter((job) => isOpen(job) && (state.settings.orderedGroups || job.keepsGroup))
  const awaited = new Set<ModelJob>()
  const addAwaited = ({ children }: ModelJob): void => {
    for (const { id } of children.filter((child) => child.state === 'unfinished')) {
      const child = state.jobs.get(id)!
      const { group } = child.options
      for (const job of [child, ...holders.filter(({ options }) => group !== undefined && options.group === group)])
        awaited.add(job)
    }
  }

  addAwaited(start)
  for (const job of awaited) addAwaited(job)
  return awaited.has(start)
}

export function isReleased({ state }: ModelJob): boolean {
  return state === 'completed' || state === 'cancelled'
}

/** Whether a job has failed, and its clean-ups were added. */
export function isUndone({ state, firstUndone }: ModelJob): boolean {
  return state === 'failed' && firstUndone !== undefined
}

function isBeingCancelled({ state, attempt }: ModelJob): boolean {
  return state === 'active' && attempt!.stop?.reason === 'cancel'
}

/** Undefined if its parent has restarted since. */
function copyOf({ id, parent }: ModelJob): ModelChild | undefined {
  return parent!.children.find((child) => child.id === id && child.state !== 'duplicate')
}
