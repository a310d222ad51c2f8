import { lstat, mkdir, mkdtemp, readFile, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { bootstrapAlone } from '../steps.ts'

// Links need real files.
async function memberWithSnapshot() {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-backup-target-'))
  onTestFinished(() => removeFolder(folder))
  const storage = new Storage({ directory: join(folder, 'data'), maxSegmentSize: 4_096 })
  const member = await storage.open({ memberId: 1, context: new SystemContext(), logger: silentLogger })
  onTestFinished(() => member.close())
  await bootstrapAlone(member)
  await member.openLog()

  const writer = await member.snapshots.create({ index: 1, term: 1 })
  const snapshot = await writer.publish()
  const path = (name: string) => join(folder, name)
  return {
    path,
    bytes: Buffer.from(await snapshot.read(0, snapshot.size)),
    backUp: (name: string) => storage.writeBackup(snapshot, path(name)),
  }
}

describe('a backup', () => {
  it('replaces an empty file, and an earlier backup', async () => {
    const { path, bytes, backUp } = await memberWithSnapshot()
    await writeFile(path('monday'), '')

    await backUp('monday')
    await backUp('monday')

    expect(await readFile(path('monday'))).toEqual(bytes)
  })

  it('leaves any other file alone', async () => {
    const { path, backUp } = await memberWithSnapshot()
    await writeFile(path('notes.txt'), 'keep me')

    await expect(backUp('notes.txt')).rejects.toThrow('exists and is not a backup')
    expect(await readFile(path('notes.txt'), 'utf8')).toBe('keep me')
  })

  it.each(['data/identity', 'data/monday', 'data/log/monday', 'data/snapshots/00000000000000000001-1.snap', 'link/monday'])(
    'is refused at %s, in a data directory',
    async (name) => {
      const { path, backUp } = await memberWithSnapshot()
      await symlink(path('data/snapshots'), path('link'))

      await expect(backUp(name)).rejects.toThrow("among the files of a member's data directory")
    },
  )

  it('follows a link, also to a file that does not exist yet', async () => {
    const { path, bytes, backUp } = await memberWithSnapshot()
    await mkdir(path('volume'))
    await symlink('volume/monday', path('latest'))

    await backUp('latest')
    await backUp('latest')

    const link = await lstat(path('latest'))
    expect(link.isSymbolicLink()).toBe(true)
    expect(await readFile(path('volume/monday'))).toEqual(bytes)
  })
})
