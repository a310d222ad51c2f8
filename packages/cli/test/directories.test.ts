// @module-tag heavy
import { mkdtemp, open, readdir, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { allResources, CopycatReplica, DistributedLock, DistributedMap, Storage, TcpTransport } from '@copycat/all'
import { recoverBackup } from '@copycat/raft/recovery'
import { silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

const day = 86_400_000
const outageDays = 30
const daysFromNow = (time: number): number => Math.round((time - Date.now()) / day)

/** What `copycat log --json` prints, as far as the tests look at it. */
interface PrintedLog {
  readonly log: { readonly last: { readonly index: number } }
  readonly entries: readonly { readonly index: number; readonly timeOfDay: number }[]
}

interface MemberOptions {
  readonly restore?: string
  /** By how many days its clock is ahead. */
  readonly days?: number
}

/** Opens a cluster of one member in `directory`. */
async function openMember(directory: string, { restore, days = 0 }: MemberOptions = {}): Promise<CopycatReplica> {
  return CopycatReplica.open({
    memberId: 1,
    name: 'web-1',
    context: Object.assign(new SystemContext(), { wall: () => Date.now() + days * day }),
    members: [{ id: 1, host: '127.0.0.1', port: 0 }],
    transport: new TcpTransport({ logger: silentLogger }),
    bootstrap: 'all',
    storage: new Storage({ directory, maxSegmentSize: 1 << 20 }),
    resources: allResources,
    logger: silentLogger,
    ...(restore === undefined ? {} : { restore }),
  })
}

async function openAndClose(directory: string, options?: MemberOptions): Promise<void> {
  const member = await openMember(directory, options)
  await member.close()
}

async function run(args: readonly string[], answer?: string): Promise<FakeTerminal & { readonly code: number }> {
  const terminal = new FakeTerminal({}, answer)

  // The messages have paths, so line breaks would depend on the name of the temporary directory.
  terminal.columns = undefined
  return Object.assign(terminal, { code: await runCli(args, terminal) })
}

async function printLog(directory: string): Promise<PrintedLog> {
  const { output } = await run(['log', directory, '--json', '--after', '0'])
  return JSON.parse(output) as PrintedLog
}

/** The days, counted from today, on which the entries of a member were logged. */
async function daysOf(directory: string): Promise<number[]> {
  const { entries } = await printLog(directory)
  return [...new Set(entries.map(({ timeOfDay }) => daysFromNow(timeOfDay)))]
}

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-cli-'))
  onTestFinished(() => removeFolder(folder))
  return folder
}

describe('the commands for directories', () => {
  it('print the time of day, also after an outage, and a recovered log begins at it', async () => {
    const folder = await newFolder()
    const directory = join(folder, 'member')
    const backup = join(folder, 'backup')

    await openAndClose(directory, { days: 1 })
    await openAndClose(directory, { days: outageDays })
    expect(await daysOf(directory)).toEqual([1, outageDays])

    // The backup has the date of the last entry.
    await run(['recover', directory, backup, '--yes'])
    const { output } = await run(['restore', backup])
    const [, date] = /logged (\S+Z)/.exec(output)!
    expect(daysFromNow(Date.parse(date!))).toBe(outageDays)

    // The first index of a restored log follows from the time of day.
    const indexesPerSecond = 2 ** 20
    const second = Math.floor((Date.now() + outageDays * day) / 1_000)
    const restored = await openMember(join(folder, 'restored'), { restore: backup, days: outageDays })
    const { firstIndex } = restored.server.status
    await restored.close()

    expect(firstIndex).toBeGreaterThan(second * indexesPerSecond)
    expect(await daysOf(join(folder, 'restored'))).toEqual([outageDays])
  })

  it('print operations with their paths and clients, also of resources that only a snapshot names', async () => {
    const folder = await newFolder()
    const directory = join(folder, 'old')
    const backup = join(folder, 'backup')
    const restored = join(folder, 'new')
    await using old = await openMember(directory)
    const carts = await old.create('/carts', DistributedMap<string, number>)

    await carts.set('ann', 1)
    await old.server.cluster.backup(backup)
    await old.transaction((transaction) => void transaction.on(carts).set('bob', 2))
    await old.delete('/carts')

    const { output } = await run(['log', directory, '--limit', '20'])
    for (const what of ['create /carts as map', 'set /carts', 'transaction: set /carts', 'delete /carts'])
      expect(output).toMatch(new RegExp(` web-1 +\\d+ +${what} \\(command \\d\\)$`, 'm'))

    // The restored log lacks the entry that created the map.
    await using member = await openMember(restored, { restore: backup })
    const map = await member.get('/carts', DistributedMap)
    await map!.clear()

    const restoredLog = await run(['log', restored, '--limit', '20'])
    expect(restoredLog.output).toMatch(/ web-1 +\d+ +clear \/carts /)
  })

  it('date sessions and holds by the time of day after an outage', async () => {
    const directory = join(await newFolder(), 'member')
    await openAndClose(directory)
    await using member = await openMember(directory, { days: outageDays })
    const lock = await member.create('/lock', DistributedLock)
    await lock.lock()

    const daysIn = async ({ server }: CopycatReplica, ...args: string[]): Promise<number[]> => {
      const { output } = await run([...args, '--members', `127.0.0.1:${server.address.port}`])
      return Array.from(output.matchAll(/\d{4}-\S+Z/g), ([date]) => daysFromNow(Date.parse(date)))
    }

    expect(await daysIn(member, 'sessions')).toEqual([outageDays])
    expect(await daysIn(member, 'resources', 'show', '/lock')).toEqual([outageDays, outageDays])
  })

  it('say that recoverBackup needs a ResourceManager', async () => {
    const folder = await newFolder()
    await openAndClose(join(folder, 'member'))
    const options = { directory: join(folder, 'member'), memberId: 1, file: join(folder, 'backup'), logger: silentLogger }

    await expect(recoverBackup({ ...options, stateMachine: allResources as never })).rejects.toThrow(
      'new ResourceManager(resources)',
    )
  })

  it('show a member, recover its data, and restore them in a new cluster', async () => {
    const folder = await newFolder()
    const directory = join(folder, 'old')
    const backup = join(folder, 'recovered.backup')
    const old = await openMember(directory)
    const config = await old.create('/config', DistributedMap<string, string>)
    await config.set('color', 'blue')

    // A running member can be shown, but not recovered.
    const running = await run(['log', directory, '--limit', '3'])
    expect(running.errors).toBe('')
    expect(running.output.replaceAll('\n', ' ')).toContain(`is intact. Member 1 is running as process ${process.pid}.`)
    expect(running.output).toMatch(/^ENTRY +TERM +LOGGED +SESSION +NAME +BYTES +WHAT\n( .+\n){3}$/m)

    const tooEarly = await run(['recover', directory, backup, '--yes'])
    expect(tooEarly.errors).toContain('Stop it first')

    // A stopped member shows every entry.
    await old.close()
    const stopped = await printLog(directory)
    expect(stopped).toMatchObject({ identity: { memberId: 1 }, hardState: { currentTerm: 1 }, corruption: [] })
    expect(stopped.entries.map(({ index }) => index)).toEqual(Array.from({ length: stopped.log.last.index }, (_, at) => at + 1))

    // A recovery writes its backup only after a confirmation.
    const hesitant = await run(['recover', directory, backup], 'no')
    expect(hesitant.errors).toMatch(/The last entry of member 1 is entry \d+ of term 1, logged .+ will be lost\./)
    expect(await readdir(folder)).toEqual(['old'])

    const recovered = await run(['recover', directory, backup, '--yes'])
    expect(recovered.output).toContain(`the state as of entry ${stopped.log.last.index}.`)

    // The backup can be checked, and starts a new cluster.
    const checked = await run(['restore', backup])
    expect(checked.output.replace(/\s+/g, ' ')).toContain('/config map entries 1')
    expect(checked.output).toContain('copycat server --restore')

    await using restored = await openMember(join(folder, 'new'), { restore: backup })
    const map = await restored.get('/config', DistributedMap<string, string>)
    expect(await map!.get('color')).toBe('blue')
  })

  it('say where files are corrupt, and what a recovery drops', async () => {
    const folder = await newFolder()
    const directory = join(folder, 'data')
    await openAndClose(directory)

    const names = await readdir(join(directory, 'log'))
    const segment = join(
      directory,
      'log',
      names.find((name) => name.endsWith('.seg'))!,
    )
    const inEarlyBlock = 700
    const file = await open(segment, 'r+')
    await file.write('damage', inEarlyBlock)
    await file.close()

    const damaged = await run(['log', directory])
    expect(damaged.code).toBe(ExitCode.failed)
    expect(damaged.output.replace(/\s+/g, ' ')).toMatch(/data is corrupt\..+\.seg is corrupt at offset \d+, entry \d+: /)

    const recovered = await run(['recover', directory, join(folder, 'backup'), '--yes'])
    expect(recovered.code).toBe(ExitCode.done)
    expect(recovered.errors).toMatch(/The log is dropped from entry \d+ on[^]+this member once had the entries up to \d+/)

    // A segment is no substitute for that backup.
    const fromSegment = await run(['restore', segment])
    expect(fromSegment.errors).toContain('the file is not a backup')
  })

  it("refuse the folder above a member's directory", async () => {
    const folder = await newFolder()
    await openAndClose(join(folder, 'data'))

    const { code } = await run(['log', folder])

    expect(code).toBe(ExitCode.usage)
  })
})

describe.each(['backup', 'recover'])('copycat %s', { tags: 'posix' }, (command) => {
  it.each(['-', 'link', '.'])('rejects the target %s, which is not a regular file', async (name) => {
    const folder = await newFolder()
    await symlink('.', join(folder, 'link'))
    const source = command === 'recover' ? [folder, '--yes'] : []

    const { code, output, errors } = await run([command, ...source, name === '-' ? name : join(folder, name)])

    expect({ code, output }).toEqual({ code: ExitCode.failed, output: '' })
    expect(errors).toContain('is not a regular file')
  })
})

it.each([
  ['a whole backup', []],
  ['one resource', ['--path', '/carts']],
])('restoring %s does not advise another backup only because the file cannot be opened', async (_, flags) => {
  const folder = await newFolder()
  await using member = await openMember(join(folder, 'data'))
  const members = `127.0.0.1:${member.server.address.port}`

  const { errors } = await run(['restore', join(folder, 'missing'), '--members', members, ...flags])

  expect(errors).toContain('ENOENT')
  expect(errors).not.toContain('Use another backup')
})
