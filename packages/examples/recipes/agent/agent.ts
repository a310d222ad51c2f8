import { type Copycat, type JobWorker, type NamedJob, NamedJobQueue } from '@copycat/all'

export type Action =
  | { readonly kind: 'answer'; readonly text: string }
  | { readonly kind: 'read'; readonly urls: readonly string[] }
  | { readonly kind: 'run'; readonly command: string; readonly isRisky: boolean }

/** Any call may be repeated after a crash. `release` may also get a sandbox that was never opened. */
export interface Services {
  readonly model: {
    next(transcript: readonly string[], signal: AbortSignal): Promise<Action>
    summarize(transcript: readonly string[], signal: AbortSignal): Promise<string>
  }
  readonly sandboxes: {
    open(name: string, signal: AbortSignal): Promise<void>
    run(name: string, command: string, signal: AbortSignal): Promise<string>
    release(name: string): Promise<void>
  }
}

type Jobs = {
  agent: { data: { sandbox: string; prompt: string; firstTurn?: number }; result: string }
  read: { data: string; result: string }
  release: { data: string }
}
type Messages = { approve: void; reject: void }
type AgentJob = NamedJob<Jobs, 'agent', Messages>
export type Agents = NamedJobQueue<Jobs, Messages>

const modelOptions = { attempts: 10, timeout: 120_000 }
const approvalTimeout = 3 * 86_400_000

/** Start an agent with `add({ sandbox, prompt }, { name: 'agent' })`, and steer it with {@link decide} or `cancel(id)`. */
export function openAgents(copycat: Copycat): Promise<Agents> {
  return copycat.create('/agents', NamedJobQueue<Jobs, Messages>)
}

/** @param turnsPerRun the turns after which a job restarts with a summary, so that its steps never reach their limits. */
export function runAgents(agents: Agents, services: Services, turnsPerRun = 50): Promise<JobWorker> {
  return agents.work(
    { agent: (job) => runAgent(job, services, turnsPerRun), release: (job) => services.sandboxes.release(job.data) },
    { concurrency: 20 },
  )
}

/** Starts a worker of the second pool, which can run on other machines. */
export function readPages(agents: Agents, read: (url: string, signal: AbortSignal) => Promise<string>): Promise<JobWorker> {
  return agents.work({ read: (job) => read(job.data, job.signal) }, { concurrency: 4 })
}

/**
 * Answers the wait that `get(id)` shows as `waitsFor.step`. A late or second answer reaches no other wait. It rejects with
 * `COPYCAT_WAIT_OVER`, or stays unread if the job has restarted since.
 */
export async function decide(agents: Agents, id: number, step: string, decision: keyof Messages): Promise<void> {
  await agents.send(id, decision, undefined, { step })
}

async function runAgent(job: AgentJob, { model, sandboxes }: Services, turnsPerRun: number): Promise<string> {
  const { sandbox, prompt, firstTurn = 0 } = job.data
  if (firstTurn === 0) {
    // The clean-up comes before the effect, and stays through restarts.
    await job.addCleanup('release if stopped', { name: 'release', data: sandbox })
    await job.step('open', () => sandboxes.open(sandbox, job.signal))
  }

  const transcript = [prompt]
  const endTurn = firstTurn + turnsPerRun
  for (let turn = firstTurn; turn < endTurn; turn++) {
    const action = await job.step(`model ${turn}`, (signal) => model.next(transcript, signal), modelOptions)
    if (action.kind === 'answer') {
      // A job that completes drops its clean-ups.
      await job.step('release', () => sandboxes.release(sandbox))
      return action.text
    }

    transcript.push(JSON.stringify(action))
    if (action.kind === 'read') transcript.push(...(await pagesOf(job, turn, action.urls)))
    else if (action.isRisky && !(await isApproved(job, turn))) transcript.push('The command was not approved.')
    else transcript.push(await job.step(`tool ${turn}`, () => sandboxes.run(sandbox, action.command, job.signal)))
  }

  const summary = await job.step('summary', (signal) => model.summarize(transcript, signal), modelOptions)
  return job.restart({ sandbox, prompt: summary, firstTurn: endTurn })
}

/** Turns are counted across restarts, so an answer can't reach another command than the one it was meant for. */
async function isApproved(job: AgentJob, turn: number): Promise<boolean> {
  const decision = await job.waitForMessage(`approval ${turn}`, ['approve', 'reject'], { timeout: approvalTimeout })
  return decision?.name === 'approve'
}

async function pagesOf(job: AgentJob, turn: number, urls: readonly string[]): Promise<string[]> {
  const reads = urls.map((url) => ({ name: 'read' as const, data: url, attempts: 3 }))
  await job.addChildren(`read ${turn}`, reads)

  const pages = await Array.fromAsync(await job.waitForChildren<string>(`pages ${turn}`))
  return pages.map(({ index, result }) => result ?? `${urls[index]} could not be read.`)
}
