import type { DistributedJobQueue, JobFilter, JobInfo, JobState } from '@copycat/resources-jobs'
import {
  consequencesOf,
  promoteRefusal,
  retryRefusal,
  stopOutcome,
  untilStopped,
  visibleName,
} from '@copycat/resources-jobs/internal'
import { Argument, type Command, Option } from 'commander'
import { parseDuration, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { countText, durationText } from '../quantities.ts'
import { noteObstacles, noteUnknownGroup, useQueue } from './job-groups.ts'

interface ChangeOptions extends JobFilter {
  readonly state?: JobState
  readonly all?: boolean
  readonly force?: boolean
  readonly from?: string
  readonly dryRun?: boolean
}

/** A subcommand that changes jobs: the queue method that it calls, and its help and result messages. */
interface Change {
  readonly method: 'retry' | 'promote' | 'requeue' | 'remove' | 'cancel'
  readonly description: string
  readonly done: string
  /** The reason to print when the queue leaves a job unchanged. */
  readonly refusal: string
  /** A more exact reason, if the job shows one. */
  readonly refusalOf?: (job: JobInfo<unknown, unknown>) => string | undefined
  /** The method for `--all`, and the jobs that it changes. */
  readonly bulk?: { readonly method: 'retryAll' | 'promoteAll'; readonly jobs: string }
}

const changes: readonly Change[] = [
  {
    method: 'retry',
    description: 'Requeues failed jobs and resets their attempt counts.',
    done: 'Retried',
    refusal: 'it is not a failed job, or another job now has its key',
    refusalOf: retryRefusal,
    bulk: { method: 'retryAll', jobs: 'failed' },
  },
  {
    method: 'promote',
    description: 'Ends the delay, backoff or sleep of jobs, as if their time had come.',
    done: 'Promoted',
    refusal: 'it is neither delayed nor retrying, or it waits for a message or its children',
    refusalOf: promoteRefusal,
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
      + 'lockDuration has passed. Its unfinished descendants are cancelled too.',
    done: 'Cancelled',
    refusal: 'it does not exist or has already finished',
  },
]

/** Maximum job commands in flight at a time. */
const batchSize = 100

/** Adds the commands that change jobs. */
export function addJobChanges(jobs: Command, cli: Cli, states: readonly string[]): void {
  for (const change of changes) addChange(jobs, cli, change)
  addClean(jobs, cli, states)
}

function addChange(jobs: Command, cli: Cli, change: Change): void {
  const { method, bulk } = change
  const canBeAll = bulk !== undefined
  const command = jobs.command(`${method} <path>`).description(change.description)
  command.argument('[ids...]', 'the jobs', (text, earlier: number[]) => [...earlier, parseId(text)], [])
  if (canBeAll) addFilterOptions(command.option('--all', `all ${bulk.jobs} jobs that match the following options`))
  if (method === 'promote')
    command.addOption(
      new Option('--state <state>', 'only jobs in this state; retrying leaves delays and sleeps alone').choices([
        'delayed',
        'retrying',
      ]),
    )
  if (method === 'retry') command.option('--from <step>', 'forget this step and the later ones, so that they run again')
  if (method !== 'remove') command.option('--dry-run', 'only say what this would do to parents, descendants and clean-ups')
  if (method === 'requeue') command.option('--force', 'also stop jobs that are atMostOnce, which makes them fail')

  command.action(
    async (path: string, ids: number[], { all = false, force = false, dryRun = false, from, ...filter }: ChangeOptions) => {
      const hasIds = ids.length > 0
      if (all === hasIds) throw new CommandFailure(`Specify one or more job ids${canBeAll ? ', or --all' : ''}.`, ExitCode.usage)

      const [option] = Object.keys(filter)
      if (!all && option !== undefined) throw new CommandFailure(`--${option} requires --all.`, ExitCode.usage)
      if (all && dryRun) throw new CommandFailure('--dry-run requires job ids.', ExitCode.usage)
      if (from !== undefined && ids.length !== 1) throw new CommandFailure('--from requires exactly one job id.', ExitCode.usage)

      await useQueue(cli, path, async (queue) => {
        if (all) return changeAll(cli, queue, change, filter)

        if (method === 'requeue' && !force) await checkRequeue(cli, queue, ids)

        const unique = [...new Set(ids)]
        if (dryRun) await cli.wait('the jobs', checkKnown(queue, unique, from))

        const consequences = await cli.wait('the jobs', readConsequences(queue, unique, method))
        if (dryRun) return cli.print({ consequences }, `${[...consequences, 'Nothing was changed.'].join('\n')}\n`)

        for (const sentence of consequences) cli.notify(sentence)
        return changeEach(cli, queue, change, unique, from)
      })
    },
  )
}

async function changeAll(cli: Cli, queue: DistributedJobQueue, { bulk, done }: Change, filter: ChangeOptions): Promise<void> {
  const change = queue['~bulkChange'](bulk!.method, filter)
  const { count: matching, extents } = await cli.wait('the jobs', change.preview())
  cli.notify(`This changes ${selectionText(matching, filter.state ?? bulk!.jobs, queue.path, filter)}.`)

  const count = await cli.change('the queue', change.run(extents))
  cli.print({ count }, `${done} ${countText(count, 'job')}.\n`)

  if (matching === 0) await noteUnknownGroup(cli, queue, filter.group)
  if (count > 0) await noteObstacles(cli, queue, filter.group === undefined ? undefined : [filter.group])
}

async function readConsequences(queue: DistributedJobQueue, ids: readonly number[], method: string): Promise<string[]> {
  const sentences: string[][] = []
  for (let index = 0; index < ids.length; index += batchSize)
    sentences.push(...(await Promise.all(ids.slice(index, index + batchSize).map((id) => consequencesOf(queue, id, method)))))
  return sentences.flat()
}

/** @throws (rejects) {CommandFailure} if the queue doesn't have one of the jobs, or the job doesn't have the step. */
async function checkKnown(queue: DistributedJobQueue, ids: readonly number[], step: string | undefined): Promise<void> {
  const jobs = new Map((await readJobs(queue, ids)).map((job) => [job.id, job]))
  for (const id of ids) {
    const job = jobs.get(id)
    if (job === undefined) throw new CommandFailure(`Job ${id} does not exist, or is no longer kept. Nothing was changed.`)
    if (step !== undefined && job.failedStep !== step && !job.steps.some(({ name }) => name === step))
      throw new CommandFailure(`Job ${id} has no step '${visibleName(step)}'. Nothing was changed.`)
  }
}

/** @throws (rejects) {CommandFailure} if a job would fail instead of running again. */
async function checkRequeue(cli: Cli, queue: DistributedJobQueue, ids: readonly number[]): Promise<void> {
  const jobs = await cli.wait('the jobs', readJobs(queue, ids))
  const job = jobs.find(({ state, atMostOnce }) => state === 'active' && atMostOnce === true)
  if (job === undefined) return

  throw new CommandFailure(
    `Job ${job.id} is atMostOnce, so it would fail instead of running again. Nothing was changed. Add --force to stop it anyway.`,
  )
}

async function changeEach(
  cli: Cli,
  queue: DistributedJobQueue,
  change: Change,
  ids: readonly number[],
  from: string | undefined,
): Promise<void> {
  const { method, done, refusal } = change
  const changed: number[] = []
  const unchanged: number[] = []

  try {
    for (let index = 0; index < ids.length; index += batchSize) {
      const calls = ids.slice(index, index + batchSize).map(async (id) => {
        const isChanged = await (from === undefined ? queue[method](id) : queue.retry(id, { from }))
        if (isChanged) changed.push(id)
        else unchanged.push(id)
      })
      await cli.change('the queue', Promise.all(calls))
    }
  } catch (failure) {
    if (changed.length > 0) cli.notify(`${done} ${countText(changed.length, 'job')} before this error:`)
    throw failure
  }

  const jobs = method === 'remove' ? [] : await cli.change('the jobs', readJobs(queue, changed))
  const outcomes = method === 'cancel' || method === 'requeue' ? jobs.flatMap((job) => stopOutcome(method, job) ?? []) : []
  // With `from`, a clean-up is no reason, or the call would have rejected.
  const reasons = from === undefined ? await exactRefusals(cli, queue, change, unchanged) : undefined
  const lines = [...unchanged.map((id) => `Job ${id} was not changed: ${reasons?.get(id) ?? refusal}.`), ...outcomes]
  if (outcomes.length === 0 || changed.length > outcomes.length)
    lines.push(`${done} ${countText(changed.length - outcomes.length, 'job')}.`)

  const stopping = jobs.filter(({ stopReason }) => stopReason !== undefined).map(({ id }) => id)
  cli.print({ changed, unchanged, ...(stopping.length > 0 && { stopping }) }, `${lines.join('\n')}\n`)
  if (changed.length === 0) cli.exitCode = ExitCode.failed

  const groups = jobs.flatMap(({ group }) => group ?? [])
  if (method !== 'cancel' && jobs.length > 0) await noteObstacles(cli, queue, groups)
}

async function exactRefusals(
  cli: Cli,
  queue: DistributedJobQueue,
  { refusalOf }: Change,
  ids: readonly number[],
): Promise<Map<number, string | undefined>> {
  if (refusalOf === undefined) return new Map()

  const jobs = await cli.change('the jobs', readJobs(queue, ids))
  return new Map(jobs.map((job) => [job.id, refusalOf(job)]))
}

async function readJobs(queue: DistributedJobQueue, ids: readonly number[]): Promise<JobInfo<unknown, unknown>[]> {
  const found: JobInfo<unknown, unknown>[] = []
  for (let index = 0; index < ids.length; index += batchSize) {
    const jobs = await Promise.all(ids.slice(index, index + batchSize).map((id) => queue.get(id)))
    found.push(...jobs.filter((job) => job !== undefined))
  }
  return found
}

function addClean(jobs: Command, cli: Cli, states: readonly string[]): void {
  const command = jobs
    .command('clean <path>')
    .description('Removes all jobs in a state that match the options. Unfinished jobs are cancelled instead, except clean-ups.')
    .addArgument(new Argument('<state>', 'the state of the jobs').choices(states))

  addFilterOptions(command)
    .option('--yes', 'do not ask for confirmation')
    .action(async (path: string, state: JobState, { yes, ...filter }: JobFilter & { yes?: boolean }) => {
      const isFinished = ['completed', 'failed', 'cancelled'].includes(state)
      const does = isFinished ? 'removes' : 'cancels'
      const done = isFinished ? 'Removed' : 'Cancelled'

      const count = await useQueue(cli, path, async (queue) => {
        const change = queue['~bulkChange']('clean', { ...filter, state })
        const { count: matching, extents } = await cli.wait('the jobs', change.preview())
        if (matching === 0) {
          await noteUnknownGroup(cli, queue, filter.group)
          return 0
        }

        const warning = `This permanently ${does} ${selectionText(matching, state, path, filter)}.`
        if (yes === true) cli.notify(warning)
        await cli.confirm(warning, yes)
        return cli.change('the queue', change.run(extents))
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

function selectionText(count: number, state: string, path: string, { name, group, age }: JobFilter): string {
  const conditions = [
    ...(name === undefined ? [] : [`the name '${visibleName(name)}'`]),
    ...(group === undefined ? [] : [`the group '${visibleName(group)}'`]),
    ...(age === undefined ? [] : [`an age of at least ${durationText(Number(age))}`]),
  ]
  const jobs = `${countText(count, `${state} job`)} in ${path}`
  return conditions.length === 0 ? jobs : `${jobs} with ${conditions.join(' and ')}`
}
