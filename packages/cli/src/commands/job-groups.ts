import { DistributedJobQueue, type JobGroup } from '@copycat/resources-jobs'
import {
  findGroup,
  hasJobs,
  hasSwitchedTo,
  noJobsText,
  obstacles,
  orderedGroupsText,
  visibleName,
} from '@copycat/resources-jobs/internal'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { parseDuration, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { groupsText, queueLimitsText } from '../job-texts.ts'
import { openResource } from '../open-resource.ts'
import { shellWord } from '../shell.ts'

/** Commander turns a parser's null into an empty string, so this word stands for it until the options are read. */
const inherited = 'default'

interface GroupLimits {
  readonly concurrency?: number | typeof inherited
  readonly rateLimit?: NonNullable<JobGroup['rateLimit']> | typeof inherited
}

type ListOptions = Pick<NonNullable<Parameters<DistributedJobQueue['groups']>[0]>, 'only' | 'after'> & { readonly limit: number }

/** Adds the commands that list and limit the groups of a queue, and those that pause a queue or a group. */
export function addJobGroups(jobs: Command, cli: Cli): void {
  jobs
    .command('groups <path>')
    .description('Lists the groups with their numbers of jobs, the age of their oldest job, and their own limits.')
    .addOption(
      new Option('--only <kind>', 'those with most failed and retrying jobs, with the longest wait, or that are paused').choices([
        'failing',
        'behind',
        'paused',
      ]),
    )
    .option('--after <group>', 'continue where an earlier list stopped')
    .option('--limit <count>', 'maximum number to list, up to 1000', parseId, 100)
    .action(async (path: string, options: ListOptions) => {
      const [page, settings] = await useQueue(cli, path, (queue) =>
        cli.wait('the groups', Promise.all([queue.groups(options), queue.settings()])),
      )

      const isTopList = options.only === 'failing' || options.only === 'behind'
      const cut = isTopList && page.groups.length === options.limit ? 'There may be more: raise --limit\n' : ''
      const more = page.next === undefined ? cut : `There are more: add --after ${shellWord(page.next)}\n`
      cli.print(page, `${queueLimitsText(settings)}${groupsText(page.groups)}${more}`)
    })

  jobs
    .command('configure-group <path> <group>')
    .description(`Gives one group its own limits. The value "${inherited}" returns to the limit of the queue.`)
    .option('--concurrency <count>', 'maximum active jobs, or "unlimited"', parseConcurrency)
    .option('--rate-limit <count/duration>', 'maximum starts in a time, such as 10/1min', parseRateLimit)
    .action(async (path: string, group: string, { concurrency, rateLimit }: GroupLimits) => {
      if (concurrency === undefined && rateLimit === undefined)
        throw new CommandFailure('Specify --concurrency or --rate-limit.', ExitCode.usage)

      const settings = {
        concurrency: concurrency === inherited ? null : concurrency,
        rateLimit: rateLimit === inherited ? null : rateLimit,
      }
      await useQueue(cli, path, async (queue) => {
        const [{ orderedGroups }, found] = await cli.wait('the queue', Promise.all([queue.settings(), findGroup(queue, group)]))
        if (orderedGroups && typeof concurrency === 'number')
          throw new CommandFailure(`${orderedGroupsText} Nothing was changed.`)

        // A new tenant may get its limits before its first job.
        if (!hasJobs(found)) cli.notify(await cli.wait('the groups', noJobsText(queue, group)))
        await cli.change('the queue', queue.configureGroup(group, settings))
      })
      cli.print({ group, ...settings }, `Configured ${subjectOf(path, group)}.\n`)
    })

  addPausing(jobs, cli)
}

function addPausing(jobs: Command, cli: Cli): void {
  jobs
    .command('pause <path>')
    .description('Keeps all workers from starting jobs. Active jobs keep running, and jobs can still be added.')
    .option('--group <group>', 'pause only this group')
    .option('--force', 'pause the group although it has no jobs')
    .action(async (path: string, { force = false, ...scope }: { group?: string; force?: boolean }) => {
      await useQueue(cli, path, async (queue) => {
        if (!force) await checkGroup(cli, queue, scope.group, 'Nothing was changed. Add --force to pause it anyway.')
        await cli.change('the queue', queue.pause(scope))
      })
      const text = `Paused ${subjectOf(path, scope.group)}. Active jobs keep running.\n${untilResumed(path, scope.group)}\n`
      cli.print({ ...scope, isPaused: true }, text)
    })

  jobs
    .command('resume <path>')
    .description('Lets the workers of a paused queue start jobs again. Paused groups stay paused.')
    .option('--group <group>', 'resume only this group')
    .action(async (path: string, scope: { group?: string }) => {
      await useQueue(cli, path, async (queue) => {
        const { group } = scope
        const { isPaused } = await cli.wait('the queue', queue.counts(scope))
        await cli.change('the queue', queue.resume(scope))

        const subject = subjectOf(path, group)
        cli.print(
          { ...scope, isPaused: false },
          isPaused ? `Resumed ${subject}.\n` : `Nothing to resume: ${subject} was not paused.\n`,
        )
        if (!isPaused) await noteUnknownGroup(cli, queue, group)
        await noteObstacles(cli, queue, group === undefined ? undefined : [group])
      })
    })
}

/** @throws (rejects) {CommandFailure} if the group has neither jobs nor settings, so that its name is probably mistyped. */
async function checkGroup(cli: Cli, queue: DistributedJobQueue, group: string | undefined, advice: string): Promise<void> {
  if (group === undefined || group === '') return

  const found = await cli.wait('the group', findGroup(queue, group))
  if (hasJobs(found)) return

  const text = await cli.wait('the groups', noJobsText(queue, group))
  if (found === undefined) throw new CommandFailure(`${text} ${advice}`)
  cli.notify(text)
}

/** Explains an empty result by a group without jobs. */
export async function noteUnknownGroup(cli: Cli, queue: DistributedJobQueue, group: string | undefined): Promise<void> {
  if (group === undefined || !hasSwitchedTo(queue, 'groupSettings')) return

  const found = await cli.wait('the group', findGroup(queue, group))
  if (!hasJobs(found)) cli.notify(await cli.wait('the groups', noJobsText(queue, group)))
}

/** Says what keeps jobs from starting. @param groups those of the jobs, or undefined for any. */
export async function noteObstacles(cli: Cli, queue: DistributedJobQueue, groups: readonly string[] | undefined): Promise<void> {
  for (const note of await cli.wait('the queue', obstacles(queue, groups))) cli.notify(note)
}

/** Says how to resume a queue, or one of its groups. */
export function untilResumed(path: string, group?: string): string {
  if (group === undefined) return `No job starts until you run \`copycat jobs resume ${shellWord(path)}\`.`
  return `None of its jobs starts until you run \`copycat jobs resume ${shellWord(path)} --group ${shellWord(group)}\`.`
}

export function useQueue<T>(cli: Cli, path: string, use: (queue: DistributedJobQueue) => Promise<T>): Promise<T> {
  return cli.useResources(async (copycat) => use(await openResource(copycat, path, DistributedJobQueue)))
}

function subjectOf(path: string, group: string | undefined): string {
  return group === undefined ? visibleName(path) : `the group '${visibleName(group)}' of ${visibleName(path)}`
}

function parseConcurrency(text: string): GroupLimits['concurrency'] {
  if (text === inherited) return text
  return text === 'unlimited' ? Infinity : parseId(text)
}

function parseRateLimit(text: string): GroupLimits['rateLimit'] {
  if (text === inherited) return text

  const [, max, duration] = /^(\d+)\/(.+)$/.exec(text) ?? []
  if (max === undefined) throw new InvalidArgumentError(`It must be a count and a duration, such as 10/1min, or "${inherited}".`)
  return { max: parseId(max), duration: parseDuration(duration!) }
}
