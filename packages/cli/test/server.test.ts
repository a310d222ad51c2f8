import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { CopycatClient, TcpTransport } from '@copycat/all'
import { BullMQQueues } from '@copycat/bullmq/resource'
import { NodeFileSystem } from '@copycat/storage'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { serverAccess, serverSettings } from '../src/server/settings.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-cli-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  return folder
}

describe('serverSettings', () => {
  it('puts the command line before the environment, and that before the file', async () => {
    const config = join(await newFolder(), 'copycat.json')
    const file = {
      memberId: 1,
      members: [{ id: 1, host: 'a', port: 1 }],
      dataDir: 'from-file',
      electionTimeout: 900,
      secrets: { clients: { web: [{ env: 'WEB' }] } },
    }

    await writeFile(config, JSON.stringify(file))
    const env = { COPYCAT_ID: '2', COPYCAT_DATA_DIR: 'from-env', COPYCAT_SECRET: 'the secret of the members\n' }

    expect(
      await serverSettings({ config, id: 3, listen: '0.0.0.0:5001' }, { members: '3=c:5001, 4=d' }, env, silentLogger),
    ).toEqual({
      directory: resolve('from-env'),
      settings: expect.anything(),
      placement: expect.anything(),
      files: [config],
      probePort: undefined,
      metricsPort: undefined,
      transport: { secrets: { ...file.secrets, members: ['the secret of the members'] } },
      replica: {
        memberId: 3,
        members: [
          { id: 3, host: 'c', port: 5001 },
          { id: 4, host: 'd', port: 5001 },
        ],
        electionTimeout: 900,
        join: false,
        listen: { host: '0.0.0.0', port: 5001 },
      },
    })
    expect(await serverSettings({ config }, {}, { COPYCAT_MEMBERS: 'for-clients:5001' }, silentLogger)).toMatchObject({
      directory: resolve('from-file'),
      replica: { memberId: 1 },
    })
    expect(serverAccess({ config }, {}, { ...env, COPYCAT_CLIENT: 'ops' }).transport).toEqual({ secrets: file.secrets })
  })

  it('rejects COPYCAT_SECRET if the file has the secrets of members', async () => {
    const config = resolve(await newFolder(), 'copycat.json')
    await writeFile(config, JSON.stringify({ secrets: { members: ['the new secret of members'] } }))

    expect(() => serverAccess({ config }, {}, { COPYCAT_SECRET: 'the old secret of members' })).toThrow(
      'COPYCAT_SECRET must not be set together with secrets.members',
    )
  })

  it.each([
    [{ id: 1 }, {}, {}, /COPYCAT_MEMBERS must list the voters because --id is set/],
    [{}, {}, { NODE_ENV: 'production' }, /COPYCAT_MEMBERS must list the voters because NODE_ENV is production/],
    [{ id: 1 }, { members: 'a:5001' }, {}, /COPYCAT_DATA_DIR must name a directory/],
    [{ id: 4 }, { members: 'db-{0..2}' }, {}, /--id must be one of the ids in --members \(1, 2, 3\)/],
    [{}, {}, { COPYCAT_MEMBERS: 'db-{0..2}' }, /its host name .* is not in COPYCAT_MEMBERS.* Set --id or COPYCAT_ID/],
  ])('says what is missing, and where to set it: %j %j %j', async (flags, common, env, message) => {
    await expect(serverSettings(flags, common, env, silentLogger)).rejects.toThrow(message)
  })
})

describe('copycat backup', () => {
  it('reports no success unless the folder of the file is synced (D6)', async () => {
    const folder = await newFolder()
    const { run } = await openReplica()
    const failure = Object.assign(new Error('EIO: i/o error, fdatasync'), { code: 'EIO', syscall: 'fdatasync' })
    const sync = vi
      .spyOn(NodeFileSystem.prototype, 'syncDirectory')
      .mockImplementation(async (path) => (path === folder ? Promise.reject(failure) : undefined))
    onTestFinished(() => sync.mockRestore())

    await expect(run('backup', join(folder, 'backup'))).rejects.toThrow('The backup could not be written: EIO')
  })
})

describe('copycat server', () => {
  it('begins with a backup, holds the queues of BullMQ, and drains when it is asked to end', { tags: 'heavy' }, async () => {
    const folder = await newFolder()
    const backup = join(folder, 'backup')
    const { run } = await openReplica()
    await run('put', '/config', 'color', 'blue')
    expect(await run('backup', backup)).toContain('the state as of entry')
    expect(await readdir(folder)).toEqual(['backup'])

    const ending = new AbortController()
    const terminal = Object.assign(new FakeTerminal({ COPYCAT_MEMBERS: '1=127.0.0.1:0' }), { signal: ending.signal })
    const serving = runCli(['server', '--id', '1', '--data-dir', join(folder, 'data'), '--restore', backup], terminal)
    const openAt = /is open at (\S+)/
    await vi.waitFor(() => expect(terminal.errors).toMatch(openAt), 20_000)

    const client = new FakeTerminal({ COPYCAT_MEMBERS: openAt.exec(terminal.errors)![1]! })
    expect(await runCli(['get', '/config', 'color'], client)).toBe(ExitCode.done)
    expect(client.output).toBe('blue\n')

    const application = await CopycatClient.open({ members: [openAt.exec(terminal.errors)![1]!], transport: new TcpTransport() })
    const queues = await application.create('/bullmq', BullMQQueues)
    await queues.waitUntilCreated({ timeout: 5_000 })

    await application.close()
    ending.abort()
    expect(await serving).toBe(ExitCode.done)
  })

  it('refuses the directory of another member that runs, and does not wait to take it over', async () => {
    const dataDir = await newFolder()
    const ending = new AbortController()
    const terminalOf = (id: number) =>
      Object.assign(new FakeTerminal({ COPYCAT_MEMBERS: `${id}=127.0.0.1:0` }), { signal: ending.signal })
    const first = terminalOf(1)
    const second = terminalOf(2)

    const serving = runCli(['server', '--id', '1', '--data-dir', dataDir], first)
    onTestFinished(async () => {
      ending.abort()
      await serving
    })

    await expect.poll(() => first.errors).toMatch(/is open at/)
    expect(await runCli(['server', '--id', '2', '--data-dir', dataDir], second)).toBe(ExitCode.failed)
    expect(second.errors.replace(/\s+/g, ' ')).toContain('belongs to member 1, not to member 2. Check --id and --data-dir')
  })
})

describe('copycat server with an address', () => {
  it(
    'starts a cluster that a second server joins by token, and other commands need only a data directory',
    { tags: 'heavy' },
    async () => {
      const folder = await newFolder()
      const ports = await freePorts(2)
      const config = join(folder, 'copycat.json')
      const secretFile = join(folder, 'secret')

      const serve = async (at: number, ...args: string[]): Promise<FakeTerminal> => {
        const ending = new AbortController()
        const terminal = Object.assign(new FakeTerminal({ COPYCAT_ADDRESS: `127.0.0.1:${ports[at]}` }), { signal: ending.signal })
        const serving = runCli(['server', '--data-dir', join(folder, `${at}`), ...args], terminal)
        onTestFinished(async () => {
          ending.abort()
          await serving
        })

        await expect.poll(() => terminal.errors, { timeout: 20_000 }).toMatch(/is open at/)

        return terminal
      }

      const run = async (at: number, ...args: string[]): Promise<string> => {
        const terminal = new FakeTerminal()
        await runCli([...args, '--data-dir', join(folder, `${at}`)], terminal)
        return (terminal.output + terminal.errors).replace(/\s+/g, ' ').trim()
      }

      await writeFile(secretFile, 'the old secret of the members')
      await serve(0, '--bootstrap', 'single', '--secret-file', secretFile)

      const token = await run(0, 'token')
      await writeFile(config, JSON.stringify({ join: token }))
      expect((await serve(1, '--config', config)).errors).not.toContain(token)
      expect(await run(1, 'status')).toMatch(/Member 1 is the only voter.* takes `copycat recover`.* 2 \S+ learner .* ready/)
      expect(await run(1, 'token', '--client', 'web', '--secret-file', secretFile)).toContain('which this process does not have')

      await writeFile(secretFile, 'the old secret of the members,the new secret of the members')
      await expect.poll(() => readFile(join(folder, '0/member.json'), 'utf8'), { timeout: 20_000 }).toContain('the new secret')
    },
  )
})

describe('copycat server without members', () => {
  it('runs the local cluster, which other commands find and a second server takes over', { tags: 'heavy' }, async () => {
    const dataDir = await newFolder()
    const serve = (): { terminal: FakeTerminal; stop: () => Promise<number> } => {
      const ending = new AbortController()
      const terminal = Object.assign(new FakeTerminal(), { signal: ending.signal })
      const serving = runCli(['server', '--data-dir', dataDir], terminal)
      return {
        terminal,
        stop: () => {
          ending.abort()
          return serving
        },
      }
    }

    const run = async (env: Record<string, string>, ...args: string[]): Promise<string> => {
      const terminal = new FakeTerminal({ COPYCAT_DATA_DIR: dataDir, ...env })
      await runCli(args, terminal)
      return (terminal.output + terminal.errors).replace(/\s+/g, ' ')
    }

    const first = serve()
    await expect.poll(() => first.terminal.errors).toMatch(/is open at/)

    const second = serve()
    await expect.poll(() => second.terminal.errors).toMatch(/will take over when it exits/)

    const [, id] = /Cluster id: (\w{32})/.exec(await run({}, 'status'))!
    expect(await first.stop()).toBe(ExitCode.done)
    await expect.poll(() => second.terminal.errors).toMatch(/is open at/)
    expect(await run({ COPYCAT_CLUSTER_ID: id! }, 'status')).toContain(`Cluster id: ${id}`)
    expect(await run({ COPYCAT_CLUSTER_ID: '0'.repeat(32) }, 'sessions')).toContain(`the id of the server's cluster, ${id}`)
    expect(await second.stop()).toBe(ExitCode.done)
    expect(first.terminal.errors + second.terminal.errors).not.toMatch(/ (warn|error) /)
  })
})
