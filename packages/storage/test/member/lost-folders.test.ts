import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished } from 'vitest'

const options = { memberId: 1, context: new SystemContext(), logger: silentLogger }

// This needs real files, because the file system in memory can sync a folder that does not exist.
it.each(['log', 'snapshots', 'log snapshots meta'])('a member that has lost its %s can reset', async (lost) => {
  const directory = mkdtempSync(join(tmpdir(), 'copycat-lost-'))
  onTestFinished(() => removeFolder(directory))
  const storage = new Storage({ directory, maxSegmentSize: 16_384 })

  const former = await storage.open(options)
  const { incarnation } = former.identity
  const peer = { id: 2, incarnation: 'a2' }
  await former.storeBootstrap({ clusterId: 'a'.repeat(32), members: [{ id: 1, incarnation }, peer] })
  await former.openLog()
  await former.close()
  for (const name of lost.split(' ')) rmSync(join(directory, name), { recursive: true })

  const member = await storage.resetAndRejoin(options, new Error('files are missing'))
  await member.close()

  expect(member.identity.incarnation).not.toBe(incarnation)
})
