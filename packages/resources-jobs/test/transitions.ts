import type { StateMachine } from '@copycat/state-machine'
import type { JobRecord } from '../src/formats/job-records.ts'
import { nextPhases, type Phase, phaseOf } from '../src/server/life-cycle/phases.ts'
import type { QueueState } from '../src/server/queue-state.ts'

export interface Transition {
  readonly id: number
  readonly from: Phase | 'new'
  readonly to: Phase
}

export function isAllowed({ from, to }: Transition): boolean {
  return nextPhases[from].includes(to)
}

/** Reports the transitions of a queue's jobs. It watches the tables, so it also sees a change that doesn't go through `move`. */
export function watchTransitions(machine: StateMachine, listener: (transition: Transition) => void): void {
  const { state } = machine as unknown as { state: QueueState }
  const { jobs, ready } = state
  // A phase also depends on other tables, which may change before the job does.
  const phases = new WeakMap<JobRecord, Phase>()

  const observe = (job: JobRecord): void => {
    const before = jobs.get(job.id)
    const from = before === undefined ? 'new' : (phases.get(before) ?? phaseOf(state, before))
    const to = phaseOf(state, job)
    phases.set(job, to)
    if (from !== to || before?.position !== job.position) listener({ id: job.id, from, to })
  }

  const set = jobs.set.bind(jobs)
  jobs.set = (job) => {
    observe(job)
    set(job)
  }

  // A blocked job enters the line without a change to its record.
  const add = ready.add.bind(ready)
  ready.add = (job) => {
    observe(job)
    add(job)
  }
}
