// @module-tag heavy
import { readdirSync } from 'node:fs'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

type Env = Record<string, string>

const newPath = temporaryFiles()

async function run(env: Env, ...args: string[]): Promise<{ code: number; said: string }> {
  const terminal = new FakeTerminal(env)
  const code = await runCli(args, terminal)
  return { code, said: (terminal.output + terminal.errors).replace(/\s+/g, ' ').trim() }
}

function serve(env: Env): FakeTerminal {
  const ending = new AbortController()
  const terminal = Object.assign(new FakeTerminal(env), { signal: ending.signal })
  const exited = runCli(['server'], terminal)
  onTestFinished(async () => {
    ending.abort()
    await exited
  })
  return terminal
}

const untilOpen = (server: FakeTerminal) => expect.poll(() => server.errors).toContain('is open at')

async function listedMembers(count: number): Promise<Env[]> {
  const addresses = (await freePorts(count)).map((port) => `127.0.0.1:${port}`)
  const shared = { COPYCAT_MEMBERS: addresses.join(), COPYCAT_SECRET: 'the secret of the members' }
  return addresses.map((_, at) => ({ ...shared, COPYCAT_ID: String(at + 1), COPYCAT_DATA_DIR: newPath() }))
}

async function memberWithAddress(): Promise<Env> {
  const [port] = await freePorts(1)
  return { COPYCAT_ADDRESS: `127.0.0.1:${port}`, COPYCAT_DATA_DIR: newPath() }
}

it('creates a cluster of running members once, and prints its id', async () => {
  const members = await listedMembers(2)
  for (const env of members) serve(env)

  const { said } = await run(members[0]!, 'init')
  const id = /Created cluster (\w{32})/.exec(said)![1]!

  expect((await run(members[0]!, 'status')).said).toContain(`Cluster id: ${id}`)
  expect(await run(members[1]!, 'init')).toEqual({
    code: ExitCode.exists,
    said: expect.stringContaining(`data of cluster ${id}`),
  })
})

it('says whom it has waited for when its time is up', async () => {
  const [env] = await listedMembers(2)

  const { code, said } = await run(env!, 'init', '--timeout', '1')

  expect(code).toBe(ExitCode.failed)
  expect(said).toContain(env!['COPYCAT_MEMBERS']!.split(',')[1])
})

it('asks for the members if there are none', async () => {
  expect(await run({}, 'init')).toEqual({ code: ExitCode.usage, said: expect.stringContaining('`copycat dev`') })
})

describe.each([
  ['a list', async () => (await listedMembers(1))[0]!],
  ['an address', memberWithAddress],
])('for a sole member with %s', (_, newMember) => {
  it('works on its stopped directory, once', async () => {
    const env = await newMember()

    expect((await run(env, 'init')).said).toContain('You can start its member now')
    expect(await run(env, 'init')).toEqual({ code: ExitCode.exists, said: expect.stringContaining('already has the data') })

    await untilOpen(serve(env))
  })

  it('works while it is running', async () => {
    const env = await newMember()
    const server = serve(env)
    await expect.poll(async () => (await run(env, 'status')).said).toContain('`copycat init` has not been run')

    expect((await run(env, 'init')).said).toMatch(/^Created cluster \w{32}\./)

    await untilOpen(server)
  })

  it('restores a backup into its stopped directory, but only when asked to', async () => {
    const env = { ...(await newMember()), COPYCAT_RESTORE: newPath() }
    const original = await openReplica()
    await original.run('put', '/config', 'color', 'blue')
    await original.run('backup', env.COPYCAT_RESTORE)

    expect((await run(env, 'init')).said).toContain('Add --restore')
    expect((await run(env, 'init', '--restore')).code).toBe(ExitCode.done)

    await untilOpen(serve(env))
    expect((await run(env, 'get', '/config', 'color')).said).toBe('blue')
  })
})

it('does not use the directory in its settings if the sole member answers from another', async () => {
  const [env] = await listedMembers(1)
  const server = serve(env!)
  await expect.poll(async () => (await run(env!, 'status')).said).toContain('`copycat init` has not been run')
  const elsewhere = newPath()

  await run({ ...env, COPYCAT_DATA_DIR: elsewhere }, 'init')

  await untilOpen(server)
  expect(() => readdirSync(elsewhere)).toThrow('ENOENT')
})
