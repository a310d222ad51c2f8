// @module-tag lengthy
import { once } from 'node:events'
import { chownSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { DistributedMap } from '@copycat/resources-collections'
import { CopycatError, silentLogger } from '@copycat/utils'
import { createLinkedModule } from '@copycat-tooling/vitest-config/linked-module'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { checkOwnDirectory } from '../src/environment/own-directory.ts'
import { SharedDirectory } from '../src/environment/shared-directory.ts'
import { CopycatClient } from '@copycat/core'
import { TcpTransport } from '@copycat/transport-tcp'
import { type CopycatInstance, openCopycat, type OpenCopycatOptions } from '../src/index.ts'

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'copycat-strangers-'))
  onTestFinished(() => removeFolder(folder))
  return folder
}

async function open(dataDir: string, options: OpenCopycatOptions = {}): Promise<CopycatInstance> {
  const copycat = await openCopycat({
    dataDir,
    resources: [DistributedMap],
    logger: silentLogger,
    handleSignals: false,
    ...options,
  })
  onTestFinished(() => copycat.close())
  return copycat
}

function newTransport(secret?: Uint8Array): TcpTransport {
  const access = secret && { secrets: { members: [secret] } }
  const transport = new TcpTransport({ ...access, logger: silentLogger, connectTimeout: 20_000 })
  onTestFinished(() => transport.close())
  return transport
}

describe('A program on the same machine without the secret', () => {
  it.each<[string, OpenCopycatOptions]>([
    ['the local cluster', {}],
    ['a member with a secret', { members: '127.0.0.1:0', memberId: 1, bootstrap: 'single', secret: 'the secret of the members' }],
  ])('gets no session from %s', async (_, options) => {
    const { server } = await open(newFolder(), options)
    const stranger = { members: [server!.address], transport: newTransport(), logger: silentLogger, openTimeout: 500 }

    await expect(CopycatClient.open(stranger)).rejects.toThrow()
    await expect(stranger.transport.connect(server!.address)).rejects.toThrow('the peer requires a secret')
  })

  it('does not get in with zeros after the application has wiped its secret', async () => {
    const secret = Buffer.alloc(32, 'x')
    const opening = open(newFolder(), {
      members: '127.0.0.1:0',
      memberId: 1,
      bootstrap: 'single',
      secrets: { members: [secret] },
    })

    secret.fill(0)
    const { server } = await opening

    await expect(newTransport(secret).connect(server!.address)).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_AUTHENTICATION',
    })
    await expect(newTransport(Buffer.alloc(32, 'x')).connect(server!.address)).resolves.toBeDefined()
  })

  it("is refused if JavaScript names the secret's file by its URL", async () => {
    const file = pathToFileURL(join(newFolder(), 'secret'))
    writeFileSync(file, 'x'.repeat(32))
    const secrets = { members: [{ file: file as never }] }

    const { server } = await open(newFolder(), { members: '127.0.0.1:0', memberId: 1, bootstrap: 'single', secrets })

    await expect(newTransport().connect(server!.address)).rejects.toThrow('the peer requires a secret')
    await expect(newTransport(Buffer.alloc(32, 'x')).connect(server!.address)).resolves.toBeDefined()
  })

  it('does not get in through a second listener that has no secrets', async () => {
    const warn = vi.fn()
    const { server } = await open(newFolder(), { logger: { warn } })
    const second = await newTransport().listen({ host: '127.0.0.1', port: 0 }, (connection) => server!.accept(connection))

    await newTransport()
      .connect(second.address)
      .then((connection) => new Promise((closed) => connection.onClose(closed)), vi.fn())

    expect(String(warn.mock.calls)).toContain('the transport that accepted it has none')
  })
})

describe('A member on 127.0.0.1', () => {
  const member = { members: '127.0.0.1:0', memberId: 1, bootstrap: 'single' } as const

  it.each<[string, OpenCopycatOptions]>([
    ['no secret', {}],
    ['an empty set of secrets', { secrets: { clients: {} } }],
    ['a certificate that it asks of nobody else', { tls: {} }],
    ['a transport of its own', { transport: (settings) => new TcpTransport(settings) }],
  ])('does not start with %s', async (_, options) => {
    vi.stubEnv('COPYCAT_SECRET', '')
    onTestFinished(() => void vi.unstubAllEnvs())

    await expect(open(newFolder(), { ...member, ...options })).rejects.toMatchObject({ option: 'COPYCAT_SECRET' })
  })

  it('starts without a secret if it is insecure', async () => {
    const copycat = await open(newFolder(), { ...member, insecure: true })

    expect(copycat.isOpen).toBe(true)
  })
})

describe('The local directory', { tags: 'posix' }, () => {
  it.each(['auto', 'client'] as const)('is refused in the role %s if it belongs to another user', async (role) => {
    const dataDir = newFolder()
    writeFileSync(join(dataDir, 'local.json'), JSON.stringify({ secret: 'known to the other user' }))
    const user = vi.spyOn(process, 'geteuid').mockReturnValue(process.geteuid!() + 1)
    onTestFinished(() => user.mockRestore())

    await expect(open(dataDir, { role })).rejects.toThrow(`${dataDir} belongs to another user`)
    expect(readdirSync(dataDir)).toEqual(['local.json'])
  })

  it.skipIf(process.geteuid?.() !== 0)('is refused if another user has put a secret into it (needs root)', async () => {
    const file = join(newFolder(), 'local.json')

    writeFileSync(file, JSON.stringify({ secret: 'known to the other user' }))
    chownSync(file, 65_534, 65_534)

    await expect(open(dirname(file))).rejects.toThrow(`${file} belongs to another user`)
  })

  it.each(['removed', 'local.json', 'log', 'snapshots/1'])('is refused if %s is a link', async (name) => {
    const dataDir = newFolder()
    const elsewhere = newFolder()

    mkdirSync(dirname(join(dataDir, name)), { recursive: true })
    symlinkSync(elsewhere, join(dataDir, name))

    await expect(open(dataDir)).rejects.toThrow(`${name} is a symbolic link`)
    expect(readdirSync(elsewhere)).toEqual([])
  })

  it("is checked without breaking the application's imports if it contains a socket", async () => {
    const dataDir = newFolder()
    const socket = createServer().listen(join(dataDir, 'lock.1'))
    onTestFinished(() => void socket.close())
    await once(socket, 'listening')
    const resolvesLinks = createLinkedModule(join(realpathSync(newFolder()), 'modules'))

    checkOwnDirectory(dataDir)

    expect(resolvesLinks()).toBe(true)
  })

  it('does not write through a link that appears later', () => {
    const dataDir = newFolder()
    const victim = join(newFolder(), 'victim')

    writeFileSync(victim, 'precious')
    symlinkSync(victim, join(dataDir, 'removed'))
    new SharedDirectory(dataDir).recordFailure(new CopycatError('COPYCAT_REMOVED', 'removed', { outcome: 'not-applied' }))

    expect(readFileSync(victim, 'utf8')).toBe('precious')
  })
})
