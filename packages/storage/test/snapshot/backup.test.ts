import { MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { bootstrapAlone } from '../steps.ts'

it('two backups to the same path at the same time both succeed, and leave one whole file', async () => {
  const disk = new MemoryFileSystem()
  const storage = new Storage({ directory: 'data', fileSystem: disk, maxSegmentSize: 4_096 })
  const member = await storage.open({ memberId: 1, context: new SystemContext(), logger: silentLogger })
  onTestFinished(() => member.close())
  await bootstrapAlone(member)
  await member.openLog()
  const writer = await member.snapshots.create({ index: 1, term: 1 })
  const snapshot = await writer.publish()

  await Promise.all([storage.writeBackup(snapshot, 'backups/monday'), storage.writeBackup(snapshot, 'backups/monday')])

  expect(await disk.list('backups')).toEqual(['monday'])
  expect(disk.contentOf('backups/monday')).toEqual(await snapshot.read(0, snapshot.size))
})
