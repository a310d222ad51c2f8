import type { SessionOrigin } from '@copycat/protocol'
import type { DistributedJobQueue, JobFilter, JobPage, JobState } from '@copycat/resources-jobs'
import { CopycatError, type SessionId } from '@copycat/utils'
import { Argument, type Command } from 'commander'
import { parseDuration, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { jobsText, jobText, type ListedJob, schedulesText } from '../job-texts.ts'
import { countText, durationText } from '../quantities.ts'
import { addJobGroups, untilResumed, useQueue } from './job-groups.ts'

const examples = `
Examples:
  copycat jobs failed /mails --search ada@example.org
  copycat jobs show /mails 4711
  copycat jobs retry /mails 4711 4712
  copycat jobs retry /mails --all --name receipt
  copycat jobs requeue /mails 4713
  copycat jobs clean /mails failed --age 7d
  copycat jobs promote /mails --all --group acme
  copycat jobs groups /mails
  copycat jobs configure-group /mails acme --concurrency 10
  copycat jobs pause /mails --group acme
  copycat jobs resume /mails
  copycat jobs schedules /mails

Listing jobs requires read permission on the queue; changing them, or pausing
the queue, needs write. \`copycat resources\` lists the queues, and
\`copycat resources show /mails\` shows the number of workers and of jobs in
each state, and whether the queue is paused.`

const lists: Readonly<Record<JobState, string>> = {
  failed: 'Lists the jobs that have failed permanently, with their errors.',
  retrying: 'Lists the jobs that are waiting for another attempt, with their last errors.',
  active: 'Lists the running jobs, with the worker and start time of each.',
  waiting: 'Lists the jobs that are waiting for a worker.',
  delayed: 'Lists the jobs that are waiting for their start time, or are snoozed or asleep.',
  completed: 'Lists the completed jobs that the queue has kept, with their results.',
  cancelled: 'Lists the cancelled jobs that the queue has kept.',
}

interface ListOptions {
  readonly search?: string
  readonly group?: string
  readonly oldestFirst?: boolean
  readonly after?: number
  readonly limit: number
}

/** A subcommand that changes jobs: the queue method that it calls, and its help and result messages. */
interface Change {
  readonly method: 'retry' | 'promote' | 'requeue' | 'remove' | 'cancel'
  readonly description: string
  readonly done: string
  /** The reason to print when the queue leaves a job unchanged. */
  readonly refusal: string
  /** The method for `--all`, and the jobs that it changes. */
  readonly bulk?: { readonly method: 'retryAll' | 'promoteAll'; readonly jobs: string }
}

const changes: readonly Change[] = [
  {
    method: 'retry',
    description: 'Requeues failed jobs and resets their attempt counts.',
    done: 'Retried',
    refusal: 'it is not a failed job, or another job now has its key',
    bulk: { method: 'retryAll', jobs: 'failed' },
  },
  {
    method: 'promote',
    description: 'Ends the delay, backoff or sleep of jobs, so that they can start now.',
    done: 'Promoted',
    refusal: 'it is neither delayed nor retrying',
    bulk: { method: 'promoteAll', jobs: 'delayed and retrying' },
  },
  {
    method: 'requeue',
    description: 'Tells active jobs to stop, and then requeues them without using up an attempt.',
    done: 'Requeued',
    refusal: 'it is not active',
  },
  {
    method: 'remove',
    description: 'Permanently removes finished jobs, such as failed ones.',
    done: 'Removed',
    refusal: 'it does not exist or has not finished',
  },
  {
    method: 'cancel',
    description:
      "Cancels jobs. An active job's signal is aborted, and the job ends when its handler returns or its worker's "
      + 'lockDuration has passed.',
    done: 'Cancelled',
    refusal: 'it does not exist or has already finished',
  },
]

const untilStopped = "until its handler returns, or its worker's lockDuration has passed"

/** Maximum job commands in flight at a time. */
const batchSize = 100

/** Adds `copycat jobs` with its commands. */
export function addJobs(program: Command, cli: Cli): void {
  const jobs = program
    .command('jobs')
    .description('Shows the jobs, groups and schedules of a job queue, changes jobs, and pauses the queue or a group.')
  jobs.addHelpText('after', examples)

  for (const state of Object.keys(lists) as JobState[]) addList(jobs, cli, state)

  jobs
    .command('show <path>')
    .description('Shows a job with its data, its steps, its failed attempts, and the stack trace of its last error.')
    .argument('<id>', 'the job', parseId)
    .action(async (path: string, id: number) => {
      const job = await useQueue(cli, path, (queue) => cli.wait('the job', queue.get(id)))
      if (job === undefined) throw new CommandFailure(`${path} has no job ${id}. It may have finished and been removed.`)

      const [found] = await withWorkers(cli, [job])
      cli.print(found, jobText(found!))
    })

  jobs
    .command('schedules <path>')
    .description('Lists the schedules, each with its next occurrence.')
    .action(async (path: string) => {
      const schedules = await useQueue(cli, path, (queue) => cli.wait('the schedules', queue.schedules()))
      cli.print({ schedules }, schedulesText(schedules, Date.now()))
    })

  for (const change of changes) addChange(jobs, cli, change)
  addClean(jobs, cli)
  addJobGroups(jobs, cli)
}

function addList(jobs: Command, cli: Cli, state: JobState): void {
  jobs
    .command(`${state} <path>`)
    .description(`${lists[state]} Newest first.`)
    .option('--search <text>', 'only jobs whose id, name, key, group, error, data or result contains the text')
    .option('--group <group>', 'only jobs in this group')
    .option('--oldest-first', 'reverse the order')
    .option('--after <position>', 'continue where an earlier list stopped', parseId)
    .option('--limit <count>', 'maximum number to list, up to 1000', parseId, 100)
    .action(async (path: string, options: ListOptions) => {
      const [{ jobs: listed, next }, paused] = await useQueue(cli, path, (queue) =>
        cli.wait('the jobs', Promise.all([find(queue, state, options), pauseNotes(queue, options.group)])),
      )
      const found = await withWorkers(cli, listed)

      const verb = options.search === undefined ? 'are' : 'may be'
      const more = next === undefined ? '' : `There ${verb} more: add --after ${next}\n`
      const isPaused = paused !== ''
      cli.print({ jobs: found, next, ...(isPaused && { isPaused }) }, `${jobsText(state, found)}${more}${paused}`)
    })
}

/** Reads one page of jobs. With `--search`, reads further pages until `limit` jobs match. */
async function find(queue: DistributedJobQueue, state: JobState, options: ListOptions): Promise<JobPage<unknown, unknown>> {
  const { search, group, oldestFirst = false, limit } = options
  const jobs: ListedJob[] = []
  let next = options.after
  do {
    const page = await queue.list(state, { after: next, limit: limit - jobs.length, reverse: !oldestFirst, group, search })
    jobs.push(...page.jobs)
    next = page.next
  } while (search !== undefined && next !== undefined && jobs.length < limit)
  return { jobs, next }
}

/** Says whether the queue or the group is paused, and how to resume it. */
async function pauseNotes(queue: DistributedJobQueue, group: string | undefined): Promise<string> {
  const [ofQueue, ofGroup] = await Promise.all([queue.counts(), group === undefined ? undefined : queue.counts({ group })])
  const queueNote = ofQueue.isPaused ? `The queue is paused. ${untilResumed(queue.path)}\n` : ''
  const groupNote = ofGroup?.isPaused === true ? `The group is paused. ${untilResumed(queue.path, group)}\n` : ''
  return queueNote + groupNote
}

function addChange(jobs: Command, cli: Cli, change: Change): void {
  const { bulk, done } = change
  const canBeAll = bulk !== undefined
  const command = jobs.command(`${change.method} <path>`).description(change.description)
  command.argument('[ids...]', 'the jobs', (text, earlier: number[]) => [...earlier, parseId(text)], [])
  if (canBeAll) addFilterOptions(command.option('--all', `all ${bulk.jobs} jobs that match the following options`))

  command.action(async (path: string, ids: number[], { all = false, ...filter }: JobFilter & { all?: boolean }) => {
    const hasIds = ids.length > 0
    if (all === hasIds) throw new CommandFailure(`Specify one or more job ids${canBeAll ? ', or --all' : ''}.`, ExitCode.usage)
    if (!all && Object.keys(filter).length > 0)
      throw new CommandFailure('--name, --group and --age require --all.', ExitCode.usage)

    if (!all) return useQueue(cli, path, (queue) => changeEach(cli, queue, change, [...new Set(ids)]))
    const count = await useQueue(cli, path, (queue) => cli.change('the queue', queue[bulk!.method](filter)))
    cli.print({ count }, `${done} ${countText(count, 'job')}.\n`)
  })
}

async function changeEach(cli: Cli, queue: DistributedJobQueue, change: Change, ids: readonly number[]): Promise<void> {
  const { method, done, refusal } = change
  const changed: number[] = []
  const unchanged: number[] = []

  try {
    for (let index = 0; index < ids.length; index += batchSize) {
      const calls = ids.slice(index, index + batchSize).map(async (id) => {
        const isChanged = await queue[method](id)
        if (isChanged) changed.push(id)
        else unchanged.push(id)
      })
      await cli.change('the queue', Promise.all(calls))
    }
  } catch (failure) {
    if (changed.length > 0) cli.notify(`${done} ${countText(changed.length, 'job')} before this error:`)
    throw failure
  }

  const stopping = method === 'cancel' || method === 'requeue' ? await cli.wait('the jobs', stillActive(queue, changed)) : []
  const lines = [
    ...unchanged.map((id) => `Job ${id} was not changed: ${refusal}.\n`),
    ...stopping.map((id) => `Job ${id} was told to stop. It stays active ${untilStopped}.\n`),
  ]
  if (stopping.length === 0 || changed.length > stopping.length)
    lines.push(`${done} ${countText(changed.length - stopping.length, 'job')}.\n`)

  cli.print({ changed, unchanged, ...(stopping.length > 0 && { stopping }) }, lines.join(''))
  if (changed.length === 0) cli.exitCode = ExitCode.failed
}

/** Those of the jobs whose handlers have yet to obey a request to stop. */
async function stillActive(queue: DistributedJobQueue, ids: readonly number[]): Promise<number[]> {
  const found: number[] = []
  for (let index = 0; index < ids.length; index += batchSize) {
    const jobs = await Promise.all(ids.slice(index, index + batchSize).map((id) => queue.get(id)))
    for (const job of jobs) if (job?.stopReason !== undefined) found.push(job.id)
  }
  return found
}

function addClean(jobs: Command, cli: Cli): void {
  const command = jobs
    .command('clean <path>')
    .description('Removes all jobs in a state that match the options. Jobs that have not finished are cancelled instead.')
    .addArgument(new Argument('<state>', 'the state of the jobs').choices(Object.keys(lists)))

  addFilterOptions(command)
    .option('--yes', 'do not ask for confirmation')
    .action(async (path: string, state: JobState, { yes, ...filter }: JobFilter & { yes?: boolean }) => {
      const isFinished = ['completed', 'failed', 'cancelled'].includes(state)
      const does = isFinished ? 'removes' : 'cancels'
      const done = isFinished ? 'Removed' : 'Cancelled'

      const count = await useQueue(cli, path, async (queue) => {
        const all = (await cli.wait('the queue', queue.counts()))[state]
        if (all === 0) return 0

        await cli.confirm(`This permanently ${does} ${selectionText(countText(all, `${state} job`), path, filter)}.`, yes)
        return cli.change('the queue', queue.clean({ ...filter, state }))
      })

      const jobCount = countText(count, 'job')
      const isStopping = state === 'active' && count > 0
      cli.print(
        { count },
        isStopping ? `Told ${jobCount} to stop. Each stays active ${untilStopped}.\n` : `${done} ${jobCount}.\n`,
      )
    })
}

function addFilterOptions(command: Command): Command {
  return command
    .option('--name <name>', 'only jobs with this name')
    .option('--group <group>', 'only jobs in this group')
    .option(
      '--age <duration>',
      'only jobs that have been in their state for at least this long, such as 30min or 7d',
      parseDuration,
    )
}

function selectionText(all: string, path: string, { name, group, age }: JobFilter): string {
  const conditions = [
    ...(name === undefined ? [] : [`the name '${name}'`]),
    ...(group === undefined ? [] : [`the group '${group}'`]),
    ...(age === undefined ? [] : [`an age of at least ${durationText(Number(age))}`]),
  ]
  return conditions.length === 0 ? `${all} in ${path}` : `those of the ${all} in ${path} that have ${conditions.join(' and ')}`
}

/** Adds each active job's worker client. That needs the `admin` permission; without it, the jobs are returned unchanged. */
async function withWorkers(cli: Cli, jobs: readonly ListedJob[]): Promise<readonly ListedJob[]> {
  const sessions = new Set(jobs.flatMap((job) => job.session ?? []))
  if (sessions.size === 0) return jobs

  const workers = new Map<SessionId | undefined, SessionOrigin>()
  try {
    await cli.useAdmin(async (admin) => {
      for (const each of sessions) {
        const [found] = await cli.wait('the sessions', admin.sessions({ after: each - 1, limit: 1 }))
        if (found?.id !== each) continue

        const { name, account, address, startedAt } = found
        workers.set(each, { name, account, address, startedAt })
      }
    })
  } catch (failure) {
    if (!CopycatError.is(failure, 'COPYCAT_FORBIDDEN')) throw failure
  }

  return jobs.map((job) => ({ ...job, worker: workers.get(job.session) }))
}
