import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { CommandCluster } from '../src/command-cluster.ts'
import { startProgram } from '../src/program.ts'
import type { Trouble } from '../src/troublemaker-process.ts'

const runbook = ['runbook', 'limits', 'upgrades']
  .map((name) => readFileSync(new URL(`../../../packages/docs/manual/operations/${name}.md`, import.meta.url), 'utf8'))
  .join('\n')
const secretOf = (client: string): string => `the secret of the client ${client}`
const patience = { timeout: 60_000, interval: 200 }

let cluster: CommandCluster
/** What the members have logged. */
let logged = ''

/** Runs the command in a process of its own, as the client `ops`. @returns what it has printed. */
function copycat(line: string, exitCode = 0): string {
  const args = line.split(' ').map((word) => (word.endsWith('.backup') ? path.join(cluster.directory, word) : word))
  const { code, output, errors } = cluster.runAlone(args)

  if (process.env['SHOW_COMMANDS'] !== undefined) process.stdout.write(`$ copycat ${line}\n${errors}${output}`)

  expect(code, `${line}: ${errors}`).toBe(exitCode)

  return `${errors.replaceAll(/\s+/g, ' ')}${output}`
}

/** As {@link copycat}, for a command that the manual recommends in these very words. */
function fromManual(line: string, exitCode = 0): string {
  expect(runbook).toContain(`copycat ${line.replace(' --yes', '').replace(/--session \d+/, '--session ID')}`)
  return copycat(line, exitCode)
}

/** As {@link fromManual}, for the page on jobs. That page has a queue of another name, and job ids of its own. */
function fromJobsPage(line: string): string {
  expect(runbook).toContain(`copycat ${line.replace(/\/mail.*/, '/mails')}`)
  return copycat(line)
}

/** Starts a client in a process of its own, at a member that the command does not ask first. */
function start(client: string, does: Trouble['does'], name?: string): { pid: number; said(word: string): Promise<void> } {
  const members = [`127.0.0.1:${cluster.ports[1]}`]
  const trouble: Trouble = { members, client, secret: secretOf(client), does, ...(name === undefined ? {} : { name }) }
  const program = startProgram(new URL('../src/troublemaker-process.ts', import.meta.url), trouble)

  const words = new Set<unknown>()
  program.process.on('message', (word) => words.add(word))
  onTestFinished(async () => {
    program.process.kill('SIGKILL')
    await program.ended
  })

  const said = (word: string) => vi.waitFor(() => expect([...words], program.stderr()).toContain(word), patience)
  return { pid: program.process.pid!, said }
}

async function startMembers(): Promise<void> {
  for (const id of [1, 2, 3]) {
    const { stdout, stderr } = cluster.start(id, ['--config', path.join(cluster.directory, 'copycat.json')], undefined, 'pipe')
    for (const stream of [stdout!, stderr!]) stream.on('data', (text) => (logged += String(text)))
  }
  await vi.waitFor(() => expect(cluster.runAlone(['status']).output.match(/ ready$/gm)).toHaveLength(3), patience)
}

beforeAll(async () => {
  cluster = await CommandCluster.create(3)
  const access = ['read', 'write', 'create', 'delete']
  const clients = Object.fromEntries(['ops', 'jobs', 'import'].map((client) => [client, [secretOf(client)]]))

  const permissions = [{ access }, { client: 'ops', access: ['admin'] }]
  const config = { secrets: { members: ['the secret that all members have'], clients }, permissions }
  await writeFile(path.join(cluster.directory, 'copycat.json'), JSON.stringify(config), { mode: 0o600 })
  vi.stubEnv('COPYCAT_CLIENT', 'ops').stubEnv('COPYCAT_SECRET', secretOf('ops')).stubEnv('SUDO_USER', 'ann')
  await startMembers()
})

afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster[Symbol.asyncDispose]()
})

describe('an operator with the manual and the command', { timeout: 240_000 }, () => {
  it('finds out who deleted /carts, also after all members were killed, and gets it back', async () => {
    for (const customer of ['ann', 'bob']) copycat(`put /carts ${customer} apples`)
    copycat('backup monday.backup')

    // The culprit claims to be the operator.
    await start('jobs', 'delete', 'ops').said('deleted')
    const line = /audit: delete "\/carts" \(map\) by session \d+ of "ops" \(client jobs, from 127\.0\.0\.1:\d+\)/
    await vi.waitFor(() => expect(logged).toMatch(line), patience)

    const servers = [...cluster.servers.values()]
    await Promise.all(
      servers.map((server) => {
        server.kill('SIGKILL')
        return once(server, 'exit')
      }),
    )
    await startMembers()

    expect(copycat(`log ${path.join(cluster.directory, '3')} --limit 20`)).toMatch(/ ops +\d+ +delete \/carts /)
    expect(fromManual('restore monday.backup --path /carts')).toMatch(/The map \/carts was restored as of 20\S+Z: 2 values/)

    copycat('put /carts ann pears')
    copycat('delete /carts bob')
    expect(fromManual('restore monday.backup --path /carts', 1)).toContain('add --merge')

    fromManual('restore monday.backup --path /carts --merge')
    expect(copycat('get /carts')).toContain('ann  pears\nbob  apples\n')
  })

  it('finds out who holds /locks/nightly, and frees it', async () => {
    const holder = start('jobs', 'lock')
    await holder.said('holds')
    const next = start('jobs', 'lock', 'next')
    await vi.waitFor(() => expect(cluster.runAlone(['resources']).output).toContain('waiting 1'), patience)

    const shown = fromManual('resources show /locks/nightly')
    expect(shown).toMatch(new RegExp(`^holder +20\\S+Z +\\d+ +${hostname()}/${holder.pid} +jobs +127.0.0.1:\\d+ +20\\S+Z$`, 'm'))
    expect(shown).toMatch(/^waiter .* next /m)
    expect(fromManual('resources release /locks/nightly --yes')).toMatch(/^holder .* next /m)

    await Promise.all([holder.said('lost'), next.said('holds')])
    const line = new RegExp(`audit: endSession\\(\\d+ of "${hostname()}/${holder.pid}".* by "copycat ann@\\S+" \\(client ops`)
    await vi.waitFor(() => expect(logged).toMatch(line), patience)
  })

  it('finds out which client makes the load, and limits it', async () => {
    const importer = start('import', 'load', 'batch-2')
    await importer.said('loads')

    expect(fromManual('clients')).toMatch(/^CLIENT .*\nimport [^]*^SESSION .*\n +\d+ +batch-2 +import +\d+$/m)
    expect(copycat('limits set --client batch-2 maxOperationsPerSecond 100')).toContain("its client is 'import'")

    fromManual('limits set --client import maxOperationsPerSecond 100')
    const rate = (): number => Number(/^import +(\d+) of 100 /m.exec(cluster.runAlone(['clients']).output)![1])
    await vi.waitFor(() => expect(rate()).toBeLessThanOrEqual(120), patience)

    copycat('clients')
  })

  it('finds out why a queue does not get shorter', async () => {
    await start('jobs', 'hang', 'mailer').said('hangs')

    const shown = fromJobsPage('resources show /mail')
    expect(shown).toMatch(/^waiting +4$[^]*^active +1$/m)

    const [worker, session] = /^worker +20\S+Z +(\d+) +mailer +jobs .*/m.exec(shown)!
    expect(fromJobsPage('resources show /mail')).toContain(worker)

    const [, id] = new RegExp(`^ *(\\d+) +20\\S+Z +1 +${session} +mailer `, 'm').exec(fromJobsPage('jobs active /mail'))!
    expect(fromJobsPage(`jobs requeue /mail ${id}`)).toContain(`Job ${id} was told to stop. It stays active`)
  })

  it.skipIf(spawnSync('jq', ['--version']).status !== 0)(
    'ends a rolling restart although a member in its list was removed',
    () => {
      const [, filter] = /jq --exit-status '(.+)'/.exec(runbook)!
      const isReady = (): boolean => {
        const input = cluster.runAlone(['status', '--json', '--members', cluster.members]).output
        return spawnSync('jq', ['--exit-status', filter!], { input }).status === 0
      }

      cluster.servers.get(3)!.kill('SIGKILL')

      expect(isReady()).toBe(false)

      return vi.waitFor(() => {
        cluster.runAlone(['members', 'remove', '3', '--yes'])
        expect(isReady()).toBe(true)
      }, patience)
    },
  )
})
