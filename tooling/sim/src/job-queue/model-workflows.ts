import { isOpen, type ModelChild, type ModelJob, type ModelState, type ModelWait } from './model-state.ts'

// What messages, waits and children do to the model, as the manual says.

/** @returns whether the message is new. */
export function send(state: ModelState, job: ModelJob, message: { name: string; body: string }, key: string): boolean {
  if (!isOpen(job) || job.messageKeys.has(key)) return false

  // A timeout that is due wins.
  resume(state, job)
  if (key !== '') job.messageKeys.add(key)
  job.unread.push(message)
  resume(state, job)
  return true
}

/** Begins a wait, or asks again. */
export function beginWait(state: ModelState, job: ModelJob, wait: Omit<ModelWait, 'isParked'>): void {
  if (job.received.has(wait.step)) return

  job.wait = { ...wait, deadline: job.wait?.step === wait.step ? job.wait.deadline : wait.deadline, isParked: false }
  if (wait.names.length > 0) resume(state, job)
  else if (!hasUnfinishedChildren(job)) Object.assign(job, { wait: undefined, sealed: job.children.length })
}

export function park(state: ModelState, job: ModelJob): void {
  const wait = job.wait!
  job.keepsGroup &&= wait.names.length > 0 || !waitsForItself(state, job)
  job.due = [wait.deadline, wait.deadline]
  state.setState(job, 'delayed')

  wait.isParked = true
  resume(state, job)
}

/** Ends the job's wait, if that is over. */
export function resume(state: ModelState, job: ModelJob): void {
  const { wait } = job
  if (wait === undefined) return

  if (wait.names.length === 0) {
    if (hasUnfinishedChildren(job)) return
  } else {
    const at = job.unread.findIndex(({ name }) => wait.names.includes(name))
    if (at === -1 && wait.deadline > state.timeOfDay) return

    job.received.set(wait.step, at === -1 ? '' : job.unread.splice(at, 1)[0]!.body)
    job.steps.set(wait.step, wait.token)
    job.interruptions = 0
  }

  job.wait = undefined
  if (wait.isParked) state.enqueue(job)
}

export function onEnded(state: ModelState, job: ModelJob): void {
  if (job.state !== 'failed') job.wait = undefined
  if (job.state === 'cancelled') state.cancelledParents.add(job)

  const child = childOf(job)
  if (child?.state !== 'unfinished' || isReleased(job.parent!)) return

  Object.assign(child, { state: job.state, token: job.state === 'completed' ? job.attempt!.token : undefined })
  if (job.parent!.wait?.names.length === 0) resume(state, job.parent!)
}

export function onRetried(state: ModelState, job: ModelJob): void {
  const { parent } = job
  const child = childOf(job)
  if (parent === undefined || child?.state !== 'failed' || isReleased(parent)) return
  if (parent.children.indexOf(child) < parent.sealed) return

  child.state = 'unfinished'
  if (isOpen(parent) && waitsForItself(state, parent)) child.state = 'failed'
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
      if (isOpen(job) && !(job.state === 'active' && job.attempt!.stop?.reason === 'cancel')) found.push(job)
    }
  }
  return found
}

function childOf({ id, parent }: ModelJob): ModelChild | undefined {
  return parent?.children.find((child) => child.id === id && child.state !== 'duplicate')
}

function isReleased({ state }: ModelJob): boolean {
  return state === 'completed' || state === 'cancelled'
}

function hasUnfinishedChildren({ children }: ModelJob): boolean {
  return children.some(({ state }) => state === 'unfinished')
}

/** Whether a job waits for itself, by way of its children and of the jobs that may hold their ordered groups. */
function waitsForItself(state: ModelState, start: ModelJob): boolean {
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
