import { createHash } from 'node:crypto'
import type { DistributedJobQueue } from '@copycat/resources-jobs'
import { consequencesOf, glanceAt, hasSwitchedTo, sentText, visibleName, waitIdentityOf } from '@copycat/resources-jobs/internal'
import { CopycatError } from '@copycat/utils'
import { parseExactJson } from '@copycat/utils/internal'
import { type Command, InvalidArgumentError } from 'commander'
import { parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { CommandFailure } from '../failure.ts'
import { noteObstacles, useQueue } from './job-groups.ts'

interface Flags {
  readonly key?: string
  readonly step?: string
}

interface Message {
  readonly id: number
  readonly name: string
  readonly value: unknown
}

/** Adds `copycat jobs send`. */
export function addJobMessages(jobs: Command, cli: Cli): void {
  jobs
    .command('send <path>')
    .description('Sends a message to an unfinished job, which keeps it until its handler waits for it. A message is final.')
    .argument('<id>', 'the job', parseId)
    .argument('<name>', 'the name of the message')
    .argument('[value]', 'its value, as JSON', parseValue)
    .option('--key <key>', 'a job takes only one message with this key, so the command is safe to repeat')
    .option(
      '--step <name>',
      'only this wait takes the message, which is refused if the wait is over or has its answer (default: the wait for this '
        + 'message in which the job is now, if any)',
    )
    .action((path: string, id: number, name: string, parsed: { value: unknown } | undefined, flags: Flags) =>
      useQueue(cli, path, (queue) => send(cli, queue, { id, name, value: parsed?.value }, flags)),
    )
}

async function send(cli: Cli, queue: DistributedJobQueue, message: Message, flags: Flags): Promise<void> {
  const { id, name, value } = message
  const seen = flags.step === undefined ? await cli.wait('the job', addressOfWait(queue, message)) : undefined
  for (const sentence of await cli.wait('the job', consequencesOf(queue, id, 'send').catch(ifForbidden([])))) cli.notify(sentence)

  // A second run of the command may find the job in its next wait, so the operator must learn how to repeat this one.
  if (seen?.step !== undefined)
    cli.notify(`This answers the wait '${visibleName(seen.step)}'. To repeat it, pass that as --step.`)

  const options = { key: flags.key ?? seen?.key, step: flags.step ?? seen?.step }
  const sent = await cli.change('the queue', queue.send(id, name, value, options))
  if (!sent.isNew && flags.key === undefined)
    throw new CommandFailure(`Nothing was sent, because that wait of job ${id} already has an answer.`)

  // The message is stored, and must not be reported as failed.
  const job = (await glanceAt(queue, id).catch(() => undefined))?.job
  cli.print(sent, `${sentText(id, sent.isNew, job)}\n`)
  if (job?.state === 'waiting') await noteObstacles(cli, queue, job.group === undefined ? [] : [job.group])
}

/** What ties a message to the wait in which its job is now. Undefined: the job isn't waiting for it yet. */
async function addressOfWait(queue: DistributedJobQueue, { id, name }: Message): Promise<Flags | undefined> {
  const found = await glanceAt(queue, id).catch(ifForbidden(undefined))
  const { waitsFor, restarts = 0 } = found?.job ?? {}
  if (waitsFor?.names.includes(name) !== true) return undefined

  const wait = waitIdentityOf(restarts, waitsFor.step, waitsFor.names.map(encodeURIComponent).join())
  const key = createHash('sha256').update(wait).digest('hex')
  return hasSwitchedTo(queue, 'handlersEndWaits') ? { key, step: waitsFor.step } : { key }
}

/** A client may have the permission to send without that to read. */
function ifForbidden<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (CopycatError.is(error, 'COPYCAT_FORBIDDEN')) return fallback
    throw error
  }
}

/** The value is wrapped, because Commander replaces a `null`. */
function parseValue(text: string): { value: unknown } {
  try {
    return { value: parseExactJson(text) }
  } catch (error) {
    if (error instanceof RangeError) throw new InvalidArgumentError(error.message)
    throw new InvalidArgumentError('It must be JSON, such as \'{"by":"ada"}\' or \'"text"\'.')
  }
}
