import { mkdtemp, readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'

it('lets no other user read what a member has stored', { tags: 'posix' }, async () => {
  const parent = await mkdtemp(join(tmpdir(), 'copycat-permissions-'))
  onTestFinished(() => rm(parent, { recursive: true }))

  const directory = join(parent, 'data')
  const member = await new Storage({ directory }).open({ memberId: 1, context: new SystemContext(), logger: silentLogger })
  const paths = [directory, ...(await readdir(directory, { recursive: true })).map((path) => join(directory, path))]
  const modes = await Promise.all(
    paths.map(async (path) => {
      const found = await stat(path)
      if (found.isSocket()) return undefined

      return `${found.isDirectory() ? 'directory' : 'file'} ${(found.mode & 0o777).toString(8)}`
    }),
  )

  await member.close()

  expect([...new Set(modes)].filter((mode) => mode !== undefined).sort()).toEqual(['directory 700', 'file 600'])
})

it('needs no write access to check a backup', { tags: 'linux' }, async () => {
  // Tests may run as root, who ignores the mode of an ordinary file.
  const readOnlyEvenForRoot = '/proc/sys/kernel/ostype'

  const opening = new Storage({ level: 'MEMORY' }).openBackup(readOnlyEvenForRoot, new SystemContext())

  await expect(opening).rejects.toThrow('the file is not a backup')
})
