// @module-tag heavy
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RaftClient } from '@copycat/client'
import { RaftServer } from '@copycat/raft'
import { readBackup, recoverBackup } from '@copycat/raft/recovery'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Diary, Write } from '../diary.ts'

/** A server that is the whole cluster, with a client. */
interface Alone extends AsyncDisposable {
  readonly client: RaftClient
}

async function open(directory: string, restore?: string): Promise<Alone> {
  const member = { id: 1, host: 'a', port: 1 }
  const transport = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
  const server = await RaftServer.open({
    memberId: 1,
    members: [member],
    transport,
    bootstrap: 'all',
    storage: new Storage({ directory, maxSegmentSize: 64 * 1024 }),
    stateMachine: new Diary(),
    logger: silentLogger,
    ...(restore === undefined ? {} : { restore }),
  })
  const client = await RaftClient.open({ members: [member], transport, logger: silentLogger })

  return {
    client,
    [Symbol.asyncDispose]: async () => {
      await client.close()
      await server.close()
    },
  }
}

async function contentsOf(directory: string): Promise<readonly (readonly [string, string])[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true })
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name))
  return Promise.all(paths.sort().map(async (path) => [path, await readFile(path, 'latin1')] as const))
}

/** A temporary folder, with paths for the old member's directory and for the backup. */
async function createPaths(): Promise<{ folder: string; directory: string; file: string }> {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-salvage-'))
  onTestFinished(() => removeFolder(folder))
  return { folder, directory: join(folder, 'old'), file: join(folder, 'backup') }
}

/** Runs a member in this directory just long enough to write each text to the same page. */
async function writeAndStop(directory: string, texts: readonly string[]): Promise<void> {
  await using member = await open(directory)
  for (const text of texts) await member.client.submit(new Write('page', text))
}

describe('recoverBackup', () => {
  it('saves everything that the member had, and leaves its directory unchanged', async () => {
    const { folder, directory, file } = await createPaths()
    const options = { directory, memberId: 1, file, stateMachine: new Diary(), logger: silentLogger }

    {
      await using old = await open(directory)
      for (const text of ['first', 'second', 'last']) await old.client.submit(new Write('page', text))
      await expect(recoverBackup(options)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_LOCKED', pid: process.pid })
    }

    const before = await contentsOf(directory)
    const { index } = await recoverBackup({ ...options, stateMachine: new Diary() })
    expect(index).toBeGreaterThan(4)
    expect(await contentsOf(directory)).toEqual(before)
    expect(await readBackup({ file, stateMachine: new Diary() })).toMatchObject({ index, sessions: 0 })

    await using restored = await open(join(folder, 'new'), file)
    expect(await restored.client.submit(new Write('page', 'new'))).toMatch(/^last at/)
  })

  it('fails if the state machine does not reproduce the logged hashes, unless they are ignored', async () => {
    const { directory, file } = await createPaths()
    await writeAndStop(directory, ['first'])
    const options = { directory, memberId: 1, file, logger: silentLogger }
    const edited = (): Diary => Object.assign(new Diary(), { onClose: () => undefined })

    await expect(recoverBackup({ ...options, stateMachine: edited() })).rejects.toMatchObject({ code: 'COPYCAT_DIVERGED' })

    await recoverBackup({ ...options, stateMachine: edited(), ignoreHashesBefore: new Date(Date.now() + 60_000) })
  })

  it('can be retried with the same state machine after a failure, but not after a success', async () => {
    const { folder, directory, file } = await createPaths()
    await writeAndStop(directory, ['first'])
    const options = { directory, memberId: 1, file, stateMachine: new Diary(), logger: silentLogger }
    await expect(recoverBackup({ ...options, file: folder })).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_FAILED' })

    await recoverBackup(options)

    await expect(recoverBackup(options)).rejects.toThrow('has already been used')
  })

  const zeroed = (length: number) => (bytes: Buffer) =>
    bytes.fill(0, bytes.indexOf('third'), Math.min(bytes.length, bytes.indexOf('third') + length))

  it.each<[string, string, (bytes: Buffer) => Buffer, string]>([
    ['the end of the log is zeros', '.seg', zeroed(Infinity), 'second'],
    ['one block is damaged', '.seg', zeroed(1), 'second'],
    ['the log is cut short after its last entry', '.seg', (bytes) => bytes.subarray(0, 8_192), 'last'],
    ['the term and vote are lost', 'meta', () => Buffer.alloc(0), 'last'],
    ['the identity is lost', 'identity', () => Buffer.alloc(0), 'last'],
  ])('is advised by a sole voter when %s, and saves what is intact', async (_, suffix, damage, saved) => {
    const { folder, directory, file } = await createPaths()
    await writeAndStop(directory, ['first', 'second', 'third', 'last'])

    const [path] = (await contentsOf(directory)).find(([name]) => name.endsWith(suffix))!
    await writeFile(path, damage(await readFile(path)))
    for (let start = 0; start < 2; start++) await expect(open(directory)).rejects.toThrow('copycat recover')

    const before = await contentsOf(directory)
    await recoverBackup({ directory, memberId: 1, file, stateMachine: new Diary(), logger: silentLogger })
    expect(await contentsOf(directory)).toEqual(before)

    await using restored = await open(join(folder, 'new'), file)
    expect(await restored.client.submit(new Write('page', 'new'))).toContain(`${saved} at`)
  })

  it('warns of acknowledged entries that the log lacks, even if the files that are left are intact', async () => {
    const { directory, file } = await createPaths()
    await writeAndStop(directory, Array<string>(5).fill('x'.repeat(20_000)))

    const warn = vi.fn()
    const options = { directory, memberId: 1, file, logger: { ...silentLogger, warn } }
    await recoverBackup({ ...options, stateMachine: new Diary() })
    expect(warn).not.toHaveBeenCalled()

    const [newest] = (await contentsOf(directory)).findLast(([name]) => name.endsWith('.seg'))!
    await rm(newest)
    const { index } = await recoverBackup({ ...options, stateMachine: new Diary() })
    expect(warn.mock.calls.join()).toContain(`the log ends with entry ${index} `)
  })

  it('refuses a directory without entries', async () => {
    const { folder: directory, file } = await createPaths()
    const options = { directory, memberId: 1, file, stateMachine: new Diary(), logger: silentLogger }

    await expect(recoverBackup(options)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'directory' })
    expect(await readdir(directory)).toEqual([])
  })
})
