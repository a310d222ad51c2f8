import { once } from 'node:events'
import { mkdtemp, open, stat, symlink, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DistributedMap } from '@copycat/all'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished } from 'vitest'
import { runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

/** Clears the screen in two ways, overwrites the line, reverses the text, and begins a line of its own. */
const hostile = '\u001b[2J\u009b2J\r\u202e\nforged'
const harmful = /[^\n -~…]|^forged/m

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-cli-'))
  onTestFinished(() => removeFolder(folder))
  return folder
}

/** The variables of a sole member whose cluster has been created. */
async function newMember(): Promise<Record<string, string>> {
  const place = { COPYCAT_ID: '1', COPYCAT_MEMBERS: '1=127.0.0.1:0', COPYCAT_DATA_DIR: await newFolder() }
  const env = { ...place, COPYCAT_SECRET: 'the secret of the member' }
  await runCli(['init'], new FakeTerminal(env))
  return env
}

/** Runs a command until the test ends. */
function start(args: readonly string[], env: Readonly<Record<string, string>>): FakeTerminal {
  const ending = new AbortController()
  const terminal = Object.assign(new FakeTerminal(env), { signal: ending.signal })
  const running = runCli(args, terminal)
  onTestFinished(async () => {
    ending.abort()
    await running
  })

  return terminal
}

it('paths, keys and values are escaped for the terminal, and exact in JSON', async () => {
  const cluster = await openReplica()
  const path = `/${hostile}`

  const map = await cluster.replica.create(path, DistributedMap)
  await map.set(hostile, { [hostile]: hostile })
  const watch = start(['watch', path, '--initial'], cluster.env)
  await expect.poll(() => watch.output, { timeout: 10_000 }).toContain('forged')

  const json = await cluster.run('get', path, '--json')
  const listings = [await cluster.run('resources', 'list', '--limit', '1'), await cluster.run('get', path)]
  for (const text of [watch.output, json, ...listings, await cluster.fail('get', path, 'none', '--verbose')]) {
    expect(text).toContain('\\u009b')
    expect(text).not.toMatch(harmful)
  }
  expect(JSON.parse(json)).toEqual([{ key: hostile, value: { [hostile]: hostile } }])
})

it(
  'only its owner can read a backup, even if somebody has prepared a link or a file in its place',
  { tags: 'posix' },
  async () => {
    const folder = await newFolder()
    const backup = join(folder, 'backup')
    const trap = join(folder, 'trap')

    await writeFile(trap, '')
    await symlink(trap, backup)
    const source = await openReplica()

    await using prepared = await open(trap)

    await source.run('backup', backup)

    expect(await prepared.readFile('utf8')).toBe('')
    expect((await stat(trap)).mode & 0o777).toBe(0o600)
  },
)

it('the probes listen only where the member does', { tags: 'linux' }, async () => {
  // Probes that listened on all addresses would find their port in use.
  const other = createServer()

  await new Promise<void>((resolve) => other.listen(0, '127.0.0.2', resolve))
  onTestFinished(() => void other.close())
  const { port } = other.address() as AddressInfo
  const env = await newMember()
  const server = start(['server', '--probe-port', String(port)], env)

  await expect.poll(() => server.errors, { timeout: 20_000 }).toContain('is open at')
  expect((await fetch(`http://127.0.0.1:${port}/live`)).status).toBe(200)
})

it('metrics have a port of their own, and an idle connection to it does not outlive the server', { tags: 'linux' }, async () => {
  const taken = [createServer(), createServer()].map((other) => other.listen(0, '127.0.0.2'))
  onTestFinished(() => taken.forEach((other) => other.close()))

  await Promise.all(taken.map((other) => once(other, 'listening')))
  const [probes, metrics] = taken.map((other) => String((other.address() as AddressInfo).port))
  const env = await newMember()

  const ending = new AbortController()
  const terminal = Object.assign(new FakeTerminal(env), { signal: ending.signal })
  const serving = runCli(['server', '--probe-port', probes!, '--metrics-port', metrics!], terminal)
  onTestFinished(() => ending.abort())
  await expect.poll(() => terminal.errors, { timeout: 20_000 }).toContain('is open at')

  const idle = connect(Number(metrics), '127.0.0.1')
  const closed = once(idle, 'close')
  const response = await fetch(`http://127.0.0.1:${metrics}/metrics`)
  expect(await response.text()).toContain('copycat_member_state="leader"} 1')
  expect((await fetch(`http://127.0.0.1:${probes}/metrics`)).status).toBe(404)

  ending.abort()
  await Promise.all([serving, closed])
})
