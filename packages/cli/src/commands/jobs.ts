import type { SessionOrigin } from '@copycat/protocol'
import type { DistributedJobQueue, JobPage, JobState } from '@copycat/resources-jobs'
import { hasSwitchedTo, type ListName, listRows } from '@copycat/resources-jobs/internal'
import { CopycatError, type SessionId } from '@copycat/utils'
import { type Command, Option } from 'commander'
import { parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { CommandFailure } from '../failure.ts'
import { jobJson, jobsText, jobText, type ListedJob, schedulesText } from '../job-texts.ts'
import { addJobChanges } from './job-changes.ts'
import { addJobGroups, noteUnknownGroup, untilResumed, useQueue } from './job-groups.ts'
import { addJobMessages } from './job-messages.ts'

const examples = `
Examples:
  copycat jobs failed /mails --search ada@example.org
  copycat jobs list /albums --parent 4710
  copycat jobs awaiting /refunds --for message --search approve
  copycat jobs show /mails 4711
  copycat jobs retry /mails 4711 4712
  copycat jobs retry /mails --all --name receipt
  copycat jobs retry /orders 4715 --from charge
  copycat jobs requeue /mails 4713
  copycat jobs send /refunds 4714 approve '{"by":"ada"}' --step decision
  copycat jobs cancel /albums 4710 --dry-run
  copycat jobs clean /mails failed --age 7d
  copycat jobs promote /mails --all --state retrying --group acme
  copycat jobs groups /mails --only failing
  copycat jobs configure-group /mails acme --concurrency 10
  copycat jobs pause /mails --group acme
  copycat jobs resume /mails
  copycat jobs schedules /mails

Listing jobs requires read permission on the queue; changing them, or pausing
the queue, also needs write. \`copycat resources\` lists the queues, and
\`copycat resources show /mails\` shows the number of workers and of jobs in
each state, and whether the queue is paused.`

const lists: Readonly<Record<JobState, string>> = {
  failed: 'Lists the jobs that have failed permanently, with their errors.',
  retrying: 'Lists the jobs that are waiting for another attempt, with their last errors.',
  active: 'Lists the running jobs, with the worker and start time of each.',
  waiting: 'Lists the jobs that are waiting for a worker.',
  delayed: 'Lists the jobs that are waiting for their start time, a message or other jobs, or are snoozed or asleep.',
  completed: 'Lists the completed jobs that the queue has kept, with their results.',
  cancelled: 'Lists the cancelled jobs that the queue has kept.',
}

const otherLists = {
  all: 'Lists the jobs in all states.',
  unfinished: 'Lists the jobs that have not ended, such as those children of a --parent.',
  awaiting: 'Lists the jobs that are waiting for a message or for their children.',
} as const

const waitLists = { message: 'awaitingMessage', children: 'awaitingChildren' } as const

type List = JobState | keyof typeof otherLists

interface ListOptions {
  readonly for?: 'message' | 'children'
  readonly search?: string
  readonly group?: string
  readonly parent?: number
  readonly oldestFirst?: boolean
  readonly after?: number
  readonly limit: number
}

/** Adds `copycat jobs` with its commands. */
export function addJobs(program: Command, cli: Cli): void {
  const jobs = program
    .command('jobs')
    .description('Shows the jobs, groups and schedules of a job queue, changes jobs, and pauses the queue or a group.')
  jobs.addHelpText('after', examples)

  for (const list of Object.keys({ ...otherLists, ...lists }) as List[]) addList(jobs, cli, list)

  jobs
    .command('show <path>')
    .description('Shows a job with its data, its steps, its failed attempts, and the stack trace of its last error.')
    .argument('<id>', 'the job', parseId)
    .action(async (path: string, id: number) => {
      const job = await useQueue(cli, path, (queue) => cli.wait('the job', queue.get(id)))
      if (job === undefined) throw new CommandFailure(`${path} has no job ${id}. It may have finished and been removed.`)

      const [found] = await withWorkers(cli, [job])
      cli.print(jobJson(found!), jobText(found!))
    })

  jobs
    .command('schedules <path>')
    .description('Lists the schedules, each with its next occurrence.')
    .action(async (path: string) => {
      const schedules = await useQueue(cli, path, (queue) => cli.wait('the schedules', queue.schedules()))
      cli.print({ schedules }, schedulesText(schedules, Date.now()))
    })

  addJobChanges(jobs, cli, Object.keys(lists))
  addJobMessages(jobs, cli)
  addJobGroups(jobs, cli)
}

function addList(jobs: Command, cli: Cli, list: List): void {
  const state = list === 'unfinished' || list === 'awaiting' ? 'all' : list
  const command = jobs.command(`${list === 'all' ? 'list' : list} <path>`)
  if (list === 'awaiting') command.addOption(new Option('--for <kind>', 'only these waits').choices(['message', 'children']))

  command
    .description(`${{ ...otherLists, ...lists }[list]} Newest first.`)
    .option(
      '--search <text>',
      'only jobs whose id, name, key, group, errors, data, result, parent, wait, or latest or failed step has the text',
    )
    .option('--group <group>', 'only jobs in this group')
    .option('--parent <id>', 'only the children of this job', parseId)
    .option('--oldest-first', 'reverse the order')
    .option('--after <position>', 'continue where an earlier list stopped', parseId)
    .option('--limit <count>', 'maximum number to list, up to 1000', parseId, 100)
    .action(async (path: string, options: ListOptions) => {
      const [{ jobs: listed, next }, paused] = await useQueue(cli, path, async (queue) => {
        const name = options.for === undefined ? list : waitLists[options.for]
        const read = await cli.wait(
          'the jobs',
          Promise.all([find(queue, name, options, cli.options.json === true), pauseNotes(queue, options.group)]),
        )
        if (read[0].jobs.length === 0) await noteUnknownGroup(cli, queue, options.group)
        if (options.search !== undefined && !hasSwitchedTo(queue, 'failureCauses'))
          cli.notify('The errors of earlier attempts are searched once the cluster is upgraded.')
        return read
      })
      const found = await withWorkers(cli, listed)

      const verb = options.search === undefined ? 'are' : 'may be'
      const more = next === undefined ? '' : `There ${verb} more: add --after ${next}\n`
      const isPaused = paused !== ''
      cli.print({ jobs: found.map(jobJson), next, ...(isPaused && { isPaused }) }, `${jobsText(state, found)}${more}${paused}`)
    })
}

/** Reads one page of jobs. With `--search`, reads further pages until `limit` jobs match. */
async function find(
  queue: DistributedJobQueue,
  list: ListName,
  options: ListOptions,
  hasAllSteps: boolean,
): Promise<JobPage<unknown, unknown>> {
  const { search, group, parent, oldestFirst = false, limit } = options
  const jobs: ListedJob[] = []
  let next = options.after
  do {
    const page = await listRows(
      queue,
      list,
      {
        after: next,
        limit: limit - jobs.length,
        reverse: !oldestFirst,
        group,
        parent,
        search,
      },
      hasAllSteps,
    )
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
