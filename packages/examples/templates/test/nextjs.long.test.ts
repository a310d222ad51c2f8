import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { freePorts } from '@copycat-tooling/chaos'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'

const template = path.resolve(import.meta.dirname, '../nextjs')
/** `NEXTJS_PROJECT` names a folder in which Next.js and Copycat are installed already. That saves minutes. */
const installed = process.env['NEXTJS_PROJECT']
const project = installed ?? mkdtempSync(path.join(tmpdir(), 'copycat-nextjs-'))
const patiently = { timeout: 240_000, interval: 250 } as const

function copySources(): void {
  const isSource = (file: string): boolean => installed === undefined || path.basename(file) !== 'package.json'
  cpSync(template, project, { recursive: true, filter: isSource })
  for (const made of ['.local', 'Library', 'data']) rmSync(path.join(project, made), { recursive: true, force: true })
}

/** Takes the steps of the README. */
beforeAll(async () => {
  copySources()
  if (installed === undefined)
    await promisify(execFile)('npm', ['run', 'install-into', project], { cwd: path.resolve(template, '../../../..') })
}, 900_000)

// Next.js installs thousands of files, which take a while to delete.
afterAll(async () => {
  if (installed === undefined) await rm(project, { recursive: true })
}, 300_000)

/** Runs a script of the template. The shell gives its place to Next.js, so that signals reach it. */
function run(script: string, variables: object = {}): { child: ChildProcess; output: () => string; ended: Promise<unknown> } {
  const { scripts } = JSON.parse(readFileSync(path.join(template, 'package.json'), 'utf8')) as { scripts: Record<string, string> }
  const PATH = `${path.join(project, 'node_modules/.bin')}${path.delimiter}${process.env['PATH']}`
  const env = { PATH, HOME: project, NEXT_TELEMETRY_DISABLED: '1', NO_COLOR: '1', ...variables }
  const command = `exec ${scripts[script]} ${script === 'build' ? '' : '--hostname 127.0.0.1'}`
  const child = spawn('sh', ['-c', command], { cwd: project, env, stdio: ['ignore', 'pipe', 'pipe'], detached: true })

  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)))

  const ended = once(child, 'close').then(([code, signal]): unknown => code ?? signal)
  onTestFinished(async ({ task }) => {
    // With the processes that it has started.
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL')
    await ended
    if (task.result?.state === 'fail') process.stderr.write(output)
  })

  return { child, output: () => output, ended }
}

async function copycat(command: string, variables: object = {}): Promise<void> {
  const env = { PATH: process.env['PATH'], HOME: project, ...variables }
  await promisify(execFile)(path.join(project, 'node_modules/.bin/copycat'), [command], { cwd: project, env })
}

async function ask(port: number, request: string): Promise<string> {
  const [method, url] = request.split(' ') as [string, string]
  const response = await fetch(`http://127.0.0.1:${port}${url}`, { method })
  return `${response.status} ${await response.text()}`
}

function edit(file: string, before: string, after: string): void {
  const place = path.join(project, file)
  writeFileSync(place, readFileSync(place, 'utf8').replace(before, after))
}

describe('The template for Next.js', { timeout: 900_000 }, () => {
  it('keeps one Copycat through the edits of `next dev`, and asks for a restart when a resource changes', async () => {
    onTestFinished(copySources)
    const [port] = (await freePorts(1)) as [number]
    await copycat('dev')
    const { output } = run('dev', { PORT: port })
    await expect.poll(() => ask(port, 'GET /mails'), patiently).toMatch(/^200/)
    expect(await ask(port, 'GET /')).toMatch(/^200 .*Hello, visitor 1</s)

    edit('app/page.jsx', 'Hello', 'Ahoy')
    edit('shop.js', 'let opening', 'console.log("reloaded")\nlet opening')
    await expect.poll(() => ask(port, 'GET /'), patiently).toMatch(/^200 .*Ahoy, visitor (?!1<)\d+</s)
    expect(await ask(port, 'POST /mails?to=ada')).toMatch(/^202/)
    await expect.poll(output, patiently).toMatch(/reloaded.*sent a mail to ada/s)
    expect(output().match(/^.*(Copycat|Warning|Error| 500 ).*/gm)).toEqual([
      expect.stringContaining('Copycat is running the development cluster'),
    ])

    edit('shop.js', '+= 1', '+= 2')
    await expect.poll(() => ask(port, 'GET /').then(output), patiently).toMatch(/visits has changed.*restart the process/)
    expect(await ask(port, 'GET /')).toMatch(/^200/)
  })

  it('is built without a cluster, and completes the running job when `next start` gets SIGTERM', async () => {
    const [port, memberPort] = (await freePorts(2)) as [number, number]
    const deployed = {
      PORT: port,
      COPYCAT_MEMBERS: `127.0.0.1:${memberPort}`,
      COPYCAT_ID: '1',
      COPYCAT_DATA_DIR: 'data',
      COPYCAT_SECRET: 'the secret of the member',
    }
    const build = run('build', deployed)
    expect(await build.ended).toBe(0)
    expect(build.output()).not.toMatch(/warning|Copycat is/i)
    expect(existsSync(path.join(project, 'data'))).toBe(false)

    await copycat('init', deployed)
    const first = run('start', deployed)
    await expect.poll(() => ask(port, 'GET /'), patiently).toMatch(/^200 .*Hello, visitor 1</s)
    expect(await ask(port, 'POST /mails?to=ada')).toMatch(/^202/)
    await expect.poll(first.output, { ...patiently, interval: 20 }).toContain('sending a mail to ada')
    expect(first.output()).not.toContain('sent a mail')

    first.child.kill('SIGTERM')
    expect(await first.ended).toBe(0)
    expect(first.output()).toMatch('sent a mail to ada')

    const second = run('start', deployed)
    await expect.poll(() => ask(port, 'GET /'), patiently).toMatch(/^200 .*Hello, visitor 2</s)
    expect(JSON.parse((await ask(port, 'GET /mails')).slice(4))).toMatchObject({ waiting: 0, active: 0 })
    expect(second.output()).not.toContain('sending')
  })
})
