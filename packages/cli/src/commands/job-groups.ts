import { DistributedJobQueue, type JobGroup } from '@copycat/resources-jobs'
import { escapeControls } from '@copycat/utils/internal'
import { type Command, InvalidArgumentError } from 'commander'
import { parseDuration, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { groupsText } from '../job-texts.ts'
import { openResource } from '../open-resource.ts'
import { shellWord } from '../shell.ts'

/** Commander turns a parser's null into an empty string, so this word stands for it until the options are read. */
const inherited = 'default'

interface GroupLimits {
  readonly concurrency?: number | typeof inherited
  readonly rateLimit?: NonNullable<JobGroup['rateLimit']> | typeof inherited
}

/** Adds the commands that list and limit the groups of a queue, and those that pause a queue or a group. */
export function addJobGroups(jobs: Command, cli: Cli): void {
  jobs
    .command('groups <path>')
    .description('Lists the groups with their numbers of jobs, the age of their oldest job, and their own limits.')
    .option('--after <group>', 'continue where an earlier list stopped')
    .option('--limit <count>', 'maximum number to list, up to 1000', parseId, 100)
    .action(async (path: string, { after, limit }: { after?: string; limit: number }) => {
      const page = await useQueue(cli, path, (queue) => cli.wait('the groups', queue.groups({ after, limit })))
      const more = page.next === undefined ? '' : `There are more: add --after ${shellWord(page.next)}\n`
      cli.print(page, `${groupsText(page.groups)}${more}`)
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
      await useQueue(cli, path, (queue) => cli.change('the queue', queue.configureGroup(group, settings)))
      cli.print({ group, ...settings }, `Configured ${subjectOf(path, group)}.\n`)
    })

  addPausing(jobs, cli)
}

function addPausing(jobs: Command, cli: Cli): void {
  jobs
    .command('pause <path>')
    .description('Keeps all workers from starting jobs. Active jobs keep running, and jobs can still be added.')
    .option('--group <group>', 'pause only this group')
    .action(async (path: string, scope: { group?: string }) => {
      await useQueue(cli, path, (queue) => cli.change('the queue', queue.pause(scope)))
      const text = `Paused ${subjectOf(path, scope.group)}. Active jobs keep running.\n${untilResumed(path, scope.group)}\n`
      cli.print({ ...scope, isPaused: true }, text)
    })

  jobs
    .command('resume <path>')
    .description('Lets the workers of a paused queue start jobs again. Paused groups stay paused.')
    .option('--group <group>', 'resume only this group')
    .action(async (path: string, scope: { group?: string }) => {
      await useQueue(cli, path, (queue) => cli.change('the queue', queue.resume(scope)))
      cli.print({ ...scope, isPaused: false }, `Resumed ${subjectOf(path, scope.group)}.\n`)
    })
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
  return escapeControls(group === undefined ? path : `the group '${group}' of ${path}`)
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
