import type { Copycat } from '@copycat/core'
import { DistributedAtomicValue } from '@copycat/resources-atomic'
import { DistributedMap, DistributedSortedMap } from '@copycat/resources-collections'
import type { Command } from 'commander'
import { parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { throwMissing, openResource } from '../open-resource.ts'
import { jsonText, parseValue, valueText } from '../values.ts'
import { shellWord } from '../shell.ts'

/** The option `--parse`: whether keys and values on the command line are JSON instead of plain strings. */
interface ParseOptions {
  readonly parse?: boolean
}

/** A map or a sorted map. A sorted map refuses keys that are no texts. */
type AnyMap = Pick<DistributedMap<unknown, unknown>, 'get' | 'getAndSet' | 'getAndDelete' | 'watch' | typeof Symbol.asyncIterator>
type AnyValue = DistributedAtomicValue<unknown>

const parseFlags = '-p, --parse'
const parseHelp = 'parse keys and values as JSON instead of text, for numbers, objects and so on'

/** Adds the commands that read and write maps and atomic values. */
export function addEntries(program: Command, cli: Cli): void {
  program
    .command('get <path> [key]')
    .description('Prints a map entry, a whole map, or an atomic value. Exits with code 1 if there is none.')
    .option(parseFlags, parseHelp)
    .addHelpText('after', '\nExamples:\n  copycat get /config color\n  copycat get /config --json')
    .action((path: string, key: string | undefined, { parse }: ParseOptions) => get(cli, path, key, parse))

  program
    .command('put <path> <keyAndValue...>')
    .usage('[options] <path> [key] <value>')
    .description('Stores a map entry or an atomic value, creating the resource if it does not exist.')
    .option(parseFlags, parseHelp)
    .option('--ttl <milliseconds>', 'remove it after this time', parseId)
    .addHelpText('after', '\nExamples:\n  copycat put /config color blue\n  copycat put /limits --parse \'{ "users": 10 }\'')
    .action((path: string, words: string[], options: ParseOptions & { ttl?: number }) => put(cli, path, words, options))

  program
    .command('delete <path> [key]')
    .description('Removes a map entry. Without a key, deletes a whole resource of any type.')
    .option(parseFlags, parseHelp)
    .option('--force', 'delete the resource even if it is held, such as a lock')
    .option('--yes', 'do not ask for confirmation before deleting a whole resource')
    .addHelpText('after', '\nExamples:\n  copycat delete /config color\n  copycat delete /config --yes')
    .action((path: string, key: string | undefined, options: ParseOptions & { force?: boolean; yes?: boolean }) => {
      if (key === undefined) return deleteResource(cli, path, options)

      // Refuse `--yes` with a key. Otherwise a script with `delete /map $KEY --yes` would delete the whole map if `$KEY` is
      // empty.
      if (options.yes === true)
        throw new CommandFailure('--yes only applies when you delete a whole resource. Leave it out.', ExitCode.usage)
      return deleteEntry(cli, path, parseValue(key, options.parse))
    })

  program
    .command('watch <path> [key]')
    .description('Prints every change to a map or an atomic value until you press Ctrl+C.')
    .option(parseFlags, parseHelp)
    .option('--initial', 'print the current state first')
    .addHelpText('after', '\nExamples:\n  copycat watch /config --initial\n  copycat watch /config color --json')
    .action((path: string, key: string | undefined, { parse, initial }: ParseOptions & { initial?: boolean }) =>
      cli.useResources(async (copycat) => {
        const resource = await openExisting(copycat, path)
        if (isMap(resource)) await watchMap(cli, resource, { key, parse, initial })
        else await watchValue(cli, withoutKey(resource, key), initial)
      }),
    )
}

async function get(cli: Cli, path: string, key: string | undefined, parse: boolean | undefined): Promise<void> {
  await cli.useResources(async (copycat) => {
    const resource = await openExisting(copycat, path)
    if (isMap(resource) && key === undefined) return printEntries(cli, resource)

    const reading = isMap(resource) ? resource.get(parseValue(key!, parse)) : withoutKey(resource, key).get()
    const value = await cli.wait('the value', reading)
    if (value === undefined) throw new CommandFailure(key === undefined ? `${path} has no value.` : `${path} has no key ${key}.`)

    const isPiped = cli.terminal.columns === undefined && cli.options.json !== true
    if (isPiped && value instanceof Uint8Array) return cli.writeRaw(value)
    if (isPiped && typeof value === 'string') return cli.writeRaw(`${value}\n`)

    // Print a single string with its newlines unescaped: there is no other output that they could be confused with.
    return cli.print(value, `${typeof value === 'string' ? value : valueText(value)}\n`)
  })
}

async function printEntries(cli: Cli, map: AnyMap): Promise<void> {
  const entries: { key: unknown; value: unknown }[] = []
  for await (const [key, value] of map) {
    if (cli.options.json === true) entries.push({ key, value })
    else cli.terminal.write(`${valueText(key)}  ${valueText(value)}\n`)
  }
  if (cli.options.json === true) cli.print(entries, '')
}

async function put(cli: Cli, path: string, words: string[], { parse, ttl }: ParseOptions & { ttl?: number }): Promise<void> {
  if (words.length > 2) throw new CommandFailure('If the value contains spaces, put it in quotes.', ExitCode.usage)

  const [value, key] = words.map((word) => parseValue(word, parse)).reverse()
  const options = ttl === undefined ? {} : { ttl }

  await cli.useResources(async (copycat) => {
    const type = await copycat.typeOf(path)
    const openMap = (): Promise<AnyMap> =>
      type === DistributedSortedMap.type ? copycat.create(path, DistributedSortedMap) : copycat.create(path, DistributedMap)
    const storing =
      words.length === 2
        ? openMap().then((map) => map.getAndSet(key, value, options))
        : copycat.create(path, DistributedAtomicValue<unknown>).then((atomic) => atomic.getAndSet(value, options))

    const previous = await cli.change('the write', storing)
    cli.print({ previous }, type === undefined ? `Stored. ${valueText(path)} was created.\n` : 'Stored.\n')
  })
}

async function deleteEntry(cli: Cli, path: string, key: unknown): Promise<void> {
  await cli.useResources(async (copycat) => {
    const resource = await openExisting(copycat, path)
    if (!isMap(resource)) throw new CommandFailure(`${path} is an atomic value and has no keys.`)

    const previous = await cli.change('the removal', resource.getAndDelete(key))
    if (previous === undefined) throw new CommandFailure(`${path} has no key ${valueText(key)}.`)
    cli.print({ previous }, 'Removed.\n')
  })
}

async function deleteResource(cli: Cli, path: string, { force = false, yes }: { force?: boolean; yes?: boolean }): Promise<void> {
  await cli.confirm(`This deletes ${path} and everything in it.`, yes)
  await cli.useResources(async (copycat) => {
    const isDeleted = await cli.change('the deletion', copycat.delete(path, { force }))
    if (!isDeleted) throw new CommandFailure(`${path} does not exist.`)
    cli.print({ deleted: path }, 'Deleted.\n')
  })
}

interface Watching {
  readonly key: string | undefined
  readonly parse: boolean | undefined
  readonly initial: boolean | undefined
}

async function watchMap(cli: Cli, map: AnyMap, { key, parse, initial = false }: Watching): Promise<void> {
  const { signal } = cli.terminal
  const of = key === undefined ? {} : { key: parseValue(key, parse) }

  try {
    for await (const change of map.watch({ ...of, initial, signal })) {
      if (change.type === 'gap') printChange(cli, { type: 'gap' }, 'gap: changes may be missing here')
      else {
        const { type, key: changed, value } = change
        printChange(
          cli,
          { type, key: changed, value },
          `${type} ${valueText(changed)}${value === undefined ? '' : ` ${valueText(value)}`}`,
        )
      }
    }
  } catch (error) {
    if (!signal.aborted) throw error
  }
}

async function watchValue(cli: Cli, atomic: AnyValue, initial: boolean | undefined): Promise<void> {
  const { signal } = cli.terminal
  // The initial read and the change events may arrive in any order, so print only versions newer than the last printed one.
  let printed = 0
  const notify = (type: string, value: unknown, version: number): void => {
    if (version <= printed) return
    printed = version
    printChange(cli, { type, value }, value === undefined ? type : `${type} ${valueText(value)}`)
  }

  const ended = new Promise<void>((resolve, reject) => {
    const onDelete = (): void => reject(new CommandFailure(`${atomic.path} was deleted.`))
    signal.addEventListener('abort', () => resolve(), { once: true })
    atomic.onChange(({ type, value, version }) => notify(type, value, version), { onDelete }).catch(reject)
  })

  const printPresent = async (): Promise<void> => {
    const present = await atomic.getVersioned()
    if (present !== undefined) notify('set', present.value, present.version)
  }

  // Await both together: if the cluster fails, both reject.
  await Promise.all([ended, initial === true ? printPresent() : undefined])
}

function printChange(cli: Cli, change: object, text: string): void {
  cli.terminal.write(`${cli.options.json === true ? jsonText(change) : text}\n`)
}

/**
 * The map or atomic value at a path.
 * @throws {CommandFailure} if there is none.
 */
async function openExisting(copycat: Copycat, path: string): Promise<AnyMap | AnyValue> {
  const type = await copycat.typeOf(path)
  if (type === undefined) throwMissing(path)

  if (type === DistributedMap.type) return openResource(copycat, path, DistributedMap<unknown, unknown>)
  if (type === DistributedSortedMap.type) return openResource(copycat, path, DistributedSortedMap<unknown>)
  if (type === DistributedAtomicValue.type) return openResource(copycat, path, DistributedAtomicValue<unknown>)
  throw new CommandFailure(
    `${path} is a ${type}, not a map or an atomic value. Try \`copycat resources show ${shellWord(path)}\`.`,
  )
}

function isMap(resource: AnyMap | AnyValue): resource is AnyMap {
  return !(resource instanceof DistributedAtomicValue)
}

function withoutKey(atomic: AnyValue, key: string | undefined): AnyValue {
  if (key !== undefined) throw new CommandFailure(`${atomic.path} is an atomic value and has no keys.`, ExitCode.usage)
  return atomic
}
