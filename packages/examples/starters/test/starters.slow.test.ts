// @module-tag posix
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installedIn, installInto } from '@copycat-tooling/release/project'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'

const root = join(import.meta.dirname, '../../../..')
const patience = { timeout: 60_000 }
let folder: string

/** Installs the packed packages with pnpm, outside of this repository. They must have been built. */
async function install(name: string, packages?: readonly string[]): Promise<string> {
  const project = join(folder, name)

  mkdirSync(project, { recursive: true })
  writeFileSync(join(project, 'pnpm-lock.yaml'), "lockfileVersion: '9.0'\n")

  expect(await installInto(root, project, packages ?? installedIn(project))).toBe('pnpm')

  return project
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'starters-'))
  for (const name of ['transport', 'resource']) {
    cpSync(join(import.meta.dirname, '..', name), join(folder, name), { recursive: true })
    await execa({ cwd: await install(name) })`pnpm pack --out ../${name}.tgz`
  }

  const cwd = await install('app', ['open', 'core', 'kit', 'transport', 'transport-stream'])
  await execa({ cwd })`pnpm add ../transport.tgz ../resource.tgz typescript@6 @types/node@20`
  cpSync(join(import.meta.dirname, 'app.mts'), join(cwd, 'src/app.mts'))
  cpSync(join(folder, 'resource/tsconfig.json'), join(cwd, 'tsconfig.json'))
  await execa({ cwd })`pnpm exec tsc`
  await install('operator', ['cli'])
}, 600_000)

afterAll(() => rmSync(folder, { recursive: true, force: true }), 60_000)

it.each(['transport', 'resource'])('the %s starter passes its own tests', async (name) => {
  expect((await execa({ cwd: join(folder, name) })`pnpm test`).stdout).toMatch(/pass [1-9]/)
})

it('the transport takes at most 40 lines', () => {
  expect(readFileSync(join(folder, 'transport/src/index.ts'), 'utf8').split('\n').length).toBeLessThanOrEqual(40)
})

it('the application installs no built-in resource, and the command no BullMQ backend', () => {
  const installed = (name: string): string => readdirSync(join(folder, name, 'node_modules/.pnpm')).join()

  expect(installed('app')).toContain('@copycat+open')
  expect(installed('app')).not.toMatch(/@copycat\+(all|resources-)/)
  expect(installed('operator')).not.toContain('bullmq')
})

it('three processes use both starters, keep strangers out, and survive a killed leader', async () => {
  const cwd = join(folder, 'app')
  const env = {
    NODE_ENV: 'production',
    TMPDIR: folder,
    COPYCAT_MEMBERS: 'localhost:{1..3}',
    COPYCAT_SECRET: 'the secret of these three processes',
    COPYCAT_ELECTION_TIMEOUT: '1500',
  }
  const start = (id: number) => {
    const own = { ...env, COPYCAT_ID: String(id), COPYCAT_DATA_DIR: `data-${id}` }
    const child = execa({ cwd, env: own, all: true, reject: false })`node dist/app.mjs`
    const kill = async (): Promise<void> => {
      child.kill('SIGKILL')
      await child
    }

    const member = { id, output: '', kill, openGate: () => child.stdin.write('\n') }
    child.all.on('data', (chunk) => (member.output += String(chunk)))
    onTestFinished(kill)
    return member
  }
  const copycat = async (args: readonly string[], secret = env.COPYCAT_SECRET): Promise<string> => {
    const command = join(folder, 'operator/node_modules/.bin/copycat')
    const run = execa({ cwd, env: { ...env, COPYCAT_SECRET: secret } })
    return (await run`${command} ${args} --transport copycat-transport-unix`).stdout
  }
  const leader = async (): Promise<number> => Number(/Member (\d) is the leader/.exec(await copycat(['status']))![1])

  const members = [1, 2, 3].map(start)
  for (const member of members) await expect.poll(() => member.output, patience).toMatch(/^waiting$/m)
  await expect(copycat(['status'], '')).rejects.toThrow(/requires\s+a\s+secret/)

  const [killed] = members.splice((await leader()) - 1, 1)
  await killed!.kill()
  for (const { output } of members) expect(output).not.toMatch(/^passed$/m)

  members[0]!.openGate()
  for (const member of members) await expect.poll(() => member.output, patience).toMatch(/^passed$/m)

  await copycat(['backup', 'gate.snap'])
  expect(statSync(join(cwd, 'gate.snap')).size).toBeGreaterThan(0)
  // The command loads its own resources without the BullMQ backend, and finds ours in the backup.
  await expect(copycat(['restore', 'gate.snap'])).rejects.toThrow('gate')

  const restarted = start(killed!.id)
  await expect.poll(() => restarted.output, patience).toMatch(/^passed$/m)
})
