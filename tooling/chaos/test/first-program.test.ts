import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import path from 'node:path'
import { parseEnv } from 'node:util'
import { namedPrograms } from '@copycat/docs'
import { expect, it, onTestFinished, vi } from 'vitest'
import { freePorts } from '../src/free-ports.ts'

const root = path.resolve(import.meta.dirname, '../../..')

/** One instance of the program, and the lines it has printed. */
interface Instance {
  readonly process: ChildProcess
  lines: string
}

const linesOf = (instances: readonly Instance[], beginning: string): string[] =>
  instances.flatMap(({ lines }) => lines.split('\n').filter((line) => line.startsWith(beginning)))

/** The reports that the instances have begun to write, as they printed them. */
const reportsOf = (instances: readonly Instance[]): string[] => linesOf(instances, 'writing the ')

const patience = { timeout: 60_000, interval: 100 }

/**
 * Writes the programs of a page to a directory of their own, with these changes.
 * @returns a function that starts an instance.
 */
async function installPrograms(
  page: string,
  changes: Readonly<Record<string, string>>,
): Promise<(file: string, variables?: object) => Instance> {
  // Inside this package, because the programs import `@copycat/all`.
  const directory = await mkdtemp(path.join(root, 'tooling/chaos/.readme-'))
  onTestFinished(() => rm(directory, { recursive: true, force: true }))
  let markdown = await readFile(path.join(root, page), 'utf8')
  for (const [text, by] of Object.entries(changes)) {
    expect(markdown).toContain(text)
    markdown = markdown.replace(text, by)
  }
  for (const [file, program] of namedPrograms(markdown)) await writeFile(path.join(directory, file), program)
  return (file, variables) => {
    const env = { ...process.env, VITEST: '', ...variables }
    const child = spawn(process.execPath, [file], { cwd: directory, env, stdio: ['ignore', 'pipe', 'pipe'] })
    const instance: Instance = { process: child, lines: '' }
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => void (instance.lines += text))
    onTestFinished(() => void child.kill('SIGKILL'))
    return instance
  }
}

async function installService(): Promise<(memberId: number) => Instance> {
  const start = await installPrograms('packages/docs/manual/introduction/first-service.md', {
    'setTimeout(200)': 'setTimeout(2000)',
  })
  const COPYCAT_MEMBERS = (await freePorts(3)).map((port) => `127.0.0.1:${port}`).join()
  return (id) => start('service.mjs', { COPYCAT_MEMBERS, COPYCAT_ID: String(id), COPYCAT_DATA_DIR: `data/${id}` })
}

async function interrupt(instances: readonly Instance[]): Promise<void> {
  for (const { process: child } of instances) child.kill('SIGINT')
  await vi.waitFor(() => {
    for (const { process: child } of instances) expect(child.signalCode).toBe('SIGINT')
  }, patience)
}

/** The ids of the jobs for which the README's program has printed this. */
function jobsOf(instances: readonly Instance[], data: string): number[] {
  const lines = linesOf(instances, 'job ').filter((line) => line.includes(`: sending ${data}`))
  return lines.map((line) => Number.parseInt(line.slice('job '.length)))
}

/** Waits until the instances have sent so many more newsletters. */
async function newsletters(instances: readonly Instance[], count: number): Promise<void> {
  const wanted = jobsOf(instances, 'the newsletter').length + count
  await vi.waitFor(() => expect(jobsOf(instances, 'the newsletter').length).toBeGreaterThanOrEqual(wanted), patience)
}

/** The variables of the README's three commands, with free ports. */
async function readmeVariables(): Promise<object[]> {
  const members = (await freePorts(3)).map((port) => `127.0.0.1:${port}`).join()
  const commands = (await readFile(path.join(root, 'README.md'), 'utf8')).match(/^COPYCAT_.*(?= node mails\.mjs$)/gm) ?? []
  expect(commands).toHaveLength(3)
  return commands.map((command) => parseEnv(command.replace('127.0.0.1:{5001..5003}', members).replaceAll(' ', '\n')))
}

it('the program of the README does what it says, alone and then on three instances', { timeout: 300_000 }, async () => {
  const start = await installPrograms('README.md', {})
  const alone = start('mails.mjs')
  await newsletters([alone], 2)
  expect(jobsOf([alone], 'a welcome')).toHaveLength(1)
  await interrupt([alone])

  const variables = await readmeVariables()
  const three = variables.map((ofOne) => start('mails.mjs', ofOne))
  await vi.waitFor(() => expect(jobsOf(three, 'a welcome')).toHaveLength(3), patience)
  await newsletters(three, 3)
  expect(three.map(({ lines }) => lines).join()).toContain('bootstrapped the new cluster')
  expect(jobsOf(three, '')).toEqual([...new Set(jobsOf(three, ''))])

  // The first job after the kill may go to the dead worker. The next ones must not wait the 35 seconds for it.
  const [first, second, third] = three as [Instance, Instance, Instance]
  const killedAt = performance.now()
  first.process.kill('SIGKILL')
  await newsletters([second, third], 4)
  expect(performance.now() - killedAt).toBeLessThan(30_000)

  // Without the second one, there is a majority only if the first one has caught up.
  const back = start('mails.mjs', variables[0])
  await newsletters([back], 1)
  await interrupt([second])
  await newsletters([back, third], 2)
  expect(back.lines).not.toContain('bootstrapped')
  await interrupt([back, third])
})

it('the first service of the manual plans on one instance, works on all, and loses no work when instances end', async () => {
  const start = await installService()
  const instances = [1, 2, 3].map(start)
  const plans = (instance: Instance): boolean => instance.lines.includes('this instance plans the reports')
  await vi.waitFor(() => {
    for (const [at, { lines }] of instances.entries()) {
      expect(lines).toContain(`Copycat is member ${at + 1}`)
      expect(lines).toContain('seconds between reports: 1')
      expect(lines).toContain('writing the')
    }
  }, patience)
  const planner = instances.findIndex(plans)
  expect(instances.filter(plans)).toHaveLength(1)

  // Ctrl+C in the middle of a report.
  const stopped = instances[planner]!
  const begun = reportsOf([stopped]).length
  await vi.waitFor(() => expect(reportsOf([stopped]).length).toBeGreaterThan(begun), { ...patience, interval: 10 })
  // npm passes the signal on that the terminal has sent already.
  for (const signal of ['SIGINT', 'SIGINT'] as const) stopped.process.kill(signal)
  await vi.waitFor(() => expect(stopped.process.exitCode).toBe(0), patience)
  expect(stopped.lines).not.toMatch(/Error\b/)
  const others = instances.filter((instance) => instance !== stopped)
  await vi.waitFor(() => expect(others.filter(plans)).toHaveLength(1), patience)
  const written = reportsOf(others).length
  await vi.waitFor(() => expect(reportsOf(others).length).toBeGreaterThan(written + 4), patience)
  const reports = reportsOf(instances)
  expect(reports).toEqual([...new Set(reports)])

  // The next planner ends without a word, after the first one has come back.
  const back = start(planner + 1)
  await vi.waitFor(() => expect(back.lines).toContain('writing the'), patience)
  others.find(plans)!.process.kill('SIGKILL')
  const survivors = [back, others.find((instance) => !plans(instance))!]
  await vi.waitFor(() => expect(survivors.filter(plans)).toHaveLength(1), patience)
  const counts = survivors.map((instance) => reportsOf([instance]).length)
  await vi.waitFor(() => {
    for (const [at, instance] of survivors.entries()) expect(reportsOf([instance]).length).toBeGreaterThan(counts[at]!)
  }, patience)
  survivors[0]!.process.kill('SIGTERM')
  await vi.waitFor(() => expect(survivors[0]!.process.exitCode).toBe(0), patience)

  // The last one has no majority, and would take its time.
  await vi.waitFor(() => {
    survivors[1]!.process.kill('SIGTERM')
    expect(survivors[1]!.process.exitCode).toBe(143)
  }, patience)
})

it('the first service of the manual ends within seconds when all instances are signalled at once', async () => {
  const start = await installService()
  const instances = [1, 2, 3].map(start)
  await vi.waitFor(() => {
    for (const { lines } of instances) expect(lines).toContain('writing the')
  }, patience)
  for (const { process: child } of instances) child.kill('SIGINT')
  // The last one has no majority any more, and gives up.
  await vi.waitFor(() => expect(instances.map(({ process: child }) => child.exitCode)).not.toContain(null), { timeout: 20_000 })
})
