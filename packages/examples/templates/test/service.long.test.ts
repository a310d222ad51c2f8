import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { freePorts } from '@copycat-tooling/chaos'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { ask, installService } from './installed-service.ts'
import { patiently } from './pods.ts'
import { instruction, type Start, starts, template } from './supervisors.ts'

const run = promisify(execFile)
const scratch = mkdtempSync(path.join(tmpdir(), 'copycat-template-'))
const image = path.join(scratch, 'image')

/** Takes the steps of the README, and then those of the Dockerfile. */
beforeAll(async () => {
  const project = path.join(scratch, 'shop')

  await installService(project)

  expect(instruction('COPY')).toBe('. .')

  const ignored = readFileSync(path.join(project, '.dockerignore'), 'utf8').trim().split('\n')
  cpSync(project, image, { recursive: true, filter: (file) => !ignored.includes(path.relative(project, file)) })
  rmSync(project, { recursive: true })
  await run('sh', ['-c', instruction('RUN').split(' && ')[0]!], { cwd: image })
}, 600_000)

afterAll(() => rmSync(scratch, { recursive: true }))

const COPYCAT_SECRET = 'the secret of the members'

async function copycat(args: readonly string[], variables: object = {}): Promise<void> {
  const env = { PATH: process.env['PATH'], HOME: scratch, ...variables }
  await run(path.join(image, 'node_modules/.bin/copycat'), args, { cwd: image, env })
}

/** Starts a process in the image. What it prints is added to `lines`. */
function launch([program, ...args]: readonly string[], variables: object, lines: string[]): ChildProcess {
  const env = { PATH: process.env['PATH'], HOME: scratch, ...variables }
  const child = spawn(program!, args, { cwd: image, env, stdio: ['ignore', 'pipe', 'pipe'], detached: true })
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => lines.push(...String(chunk).split('\n')))
  onTestFinished(({ task }) => {
    // With the processes that it has started.
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL')
    if (task.result?.state === 'fail') console.error(lines.join('\n'))
  })

  return child
}

describe('The template of a service', { timeout: 300_000 }, () => {
  it.each(starts)('works as %s starts it, and keeps its state when instances are killed', async (file, instances) => {
    const ports = await freePorts(6)
    const lines: string[] = []
    // Ports of 127.0.0.1 stand for the hosts, ids for their names, and folders for the volumes.
    const start = ({ command, variables, volume }: Start, at: number): ChildProcess => {
      const local = {
        COPYCAT_MEMBERS: ports
          .slice(3)
          .map((port) => `127.0.0.1:${port}`)
          .join(),
        COPYCAT_ID: at + 1,
        COPYCAT_DATA_DIR: variables['COPYCAT_DATA_DIR']!.replace(volume.path, path.join(scratch, file, volume.name)),
        BACKUP_DIR: path.join(scratch, file, 'backups'),
        METRICS_PORT: '',
      }
      return launch(command, { ...variables, ...local, LISTEN_HOST: '127.0.0.1', PORT: ports[at] }, lines)
    }
    const expectAnswer = (at: number, request: string, answer: RegExp | string): Promise<void> =>
      expect.poll(() => ask(ports[at]!, request), patiently).toMatch(answer)

    const first = start(instances[0]!, 0)
    await expectAnswer(0, 'GET /live', /^200/)
    expect(await ask(ports[0]!, 'GET /ready')).toMatch(/^503/)

    const others = [1, 2].map((at) => start(instances[at]!, at))
    await copycat(['init', '--members', `127.0.0.1:${ports[3]}`], { COPYCAT_SECRET: instances[0]!.variables['COPYCAT_SECRET'] })
    for (const at of [0, 1, 2]) await expectAnswer(at, 'GET /ready', /^200/)
    for (const at of [0, 1, 2]) await expectAnswer(at, 'GET /', `200 Hello from member ${at + 1}`)
    expect(await ask(ports[0]!, 'PUT /greeting?text=Ahoy')).toBe('200 changed')

    first.kill('SIGKILL')
    expect(await ask(ports[1]!, 'POST /mails?to=ada')).toMatch(/^202 job \d+$/)
    await expect.poll(() => lines, patiently).toContain('sending a mail to ada')

    for (const child of others) child.kill('SIGKILL')
    await Promise.all(others.map((child) => once(child, 'exit')))
    const again = instances.map(start)
    for (const at of [0, 1, 2]) await expectAnswer(at, 'GET /', `200 Ahoy from member ${at + 1}`)

    again[0]!.kill('SIGTERM')
    expect(await once(again[0]!, 'exit')).toEqual([0, null])
  })

  it.each([
    ['member', { COPYCAT_ID: 1, COPYCAT_DATA_DIR: path.join(scratch, 'alone') }],
    ['client', {}],
  ])('exits cleanly when a %s gets SIGTERM before it has found the others', async (_role, variables) => {
    const [port, ...others] = await freePorts(4)
    const lines: string[] = []
    const members = others.map((other) => `127.0.0.1:${other}`).join()
    const child = launch(['node', 'service.mjs'], { ...variables, COPYCAT_MEMBERS: members, COPYCAT_SECRET, PORT: port }, lines)
    await expect.poll(() => ask(port!, 'GET /live'), patiently).toMatch(/^200/)

    child.kill('SIGTERM')
    expect(await once(child, 'close')).toEqual([0, null])
    expect(lines.filter((line) => /error/i.test(line))).toEqual([])
  })

  it('keeps the newest 14 backups and files of other names, and reports the age of the last one', async () => {
    const [port, metricsPort, memberPort] = await freePorts(3)
    const backups = mkdtempSync(path.join(scratch, 'backups-'))
    const old = Array.from({ length: 14 }, (_, day) => `shop-2020-01-${day + 10}T023000.000Z.backup`)
    const unfinished = ['tmp', '5f0c9a1e7b3d2c48.tmp'].map((suffix) => `shop-2020-01-01T023000.000Z.backup.${suffix}`)
    const others = ['before-the-upgrade.backup', 'shop-2019-12-31Z.backup']

    for (const name of [...old, ...unfinished, ...others]) writeFileSync(path.join(backups, name), '')
    const variables = {
      COPYCAT_MEMBERS: `127.0.0.1:${memberPort}`,
      COPYCAT_ID: 1,
      COPYCAT_SECRET,
      COPYCAT_DATA_DIR: path.join(scratch, 'backed-up'),
      PORT: port,
      METRICS_PORT: metricsPort,
      BACKUP_DIR: backups,
    }

    const age = async (): Promise<string | undefined> =>
      /^shop_backup_age_seconds (.+)$/m.exec(await ask(metricsPort!, 'GET /metrics'))?.[1]
    const runUntil = async (cron: string, expected: RegExp): Promise<void> => {
      const child = launch(['node', 'service.mjs'], { ...variables, BACKUP_CRON: cron }, [])
      await expect.poll(age, patiently).toMatch(expected)

      child.kill('SIGTERM')
      expect(await once(child, 'close')).toEqual([0, null])
    }

    await copycat(['init'], variables)
    await runUntil('0 0 29 2 *', /^\+Inf$/)
    await runUntil('* * * * * *', /^\d\d?(\.|$)/)
    const names = readdirSync(backups)
    const kept = names.filter((name) => !others.includes(name))

    expect(names).toEqual(expect.arrayContaining(others))
    expect(kept).toHaveLength(14)
    expect(kept).not.toContain(old[0]!)
    expect(kept.filter((name) => unfinished.includes(name))).toEqual([])
  })

  it('runs alone with `npm start`, and prints no warning', async () => {
    const [port] = await freePorts(1)
    const lines: string[] = []
    await copycat(['dev'])

    // npm's own warnings are about the user's configuration, and say nothing about the template.
    const npm = launch(['npm', 'start', '--loglevel=error'], { PORT: port }, lines)
    await expect.poll(() => ask(port!, 'GET /'), patiently).toBe('200 Hello from member 1')

    process.kill(-npm.pid!, 'SIGINT')
    await once(npm, 'close')
    expect(lines.filter((line) => /warn|error/i.test(line))).toEqual([])
  })

  it('runs three instances with `npm run three`, and ends them with Ctrl+C', async () => {
    const ports = await freePorts(6)
    const file = path.join(image, 'three-instances.mjs')
    const program = readFileSync(file, 'utf8').replace('8000 + id', `[${ports.join()}][id + 2]`)

    writeFileSync(
      file,
      program.replaceAll(/:500(\d)/g, (_, id) => `:${ports[Number(id) - 1]}`),
    )
    const npm = launch(['npm', 'run', 'three'], {}, [])
    await expect.poll(() => ask(ports[3]!, 'GET /live'), patiently).toMatch(/^200/)
    await copycat(['init', '--members', `127.0.0.1:${ports[0]}`, '--secret-file', 'data/secret'])

    for (const id of [1, 2, 3])
      await expect.poll(() => ask(ports[id + 2]!, 'GET /'), patiently).toBe(`200 Hello from member ${id}`)

    process.kill(-npm.pid!, 'SIGINT')

    // All processes share the pipes, so these close with the last one.
    await once(npm, 'close')
  })

  it.skipIf(!existsSync('/usr/bin/systemd-analyze'))(
    'has a unit in which systemd finds no fault, and little exposure',
    async () => {
      const unit = path.join(scratch, 'shop@1.service')

      cpSync(path.join(template, 'shop@.service'), unit)

      expect((await run('systemd-analyze', ['verify', unit])).stderr).not.toContain('shop@')

      // Fails above an exposure of 2.0, on a scale to 10.
      await run('systemd-analyze', ['security', '--offline=true', '--threshold=20', unit])
    },
  )
})
