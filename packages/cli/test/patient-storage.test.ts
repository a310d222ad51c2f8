import { MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expect, it } from 'vitest'
import { PatientStorage } from '../src/server/patient-storage.ts'

it('a server waits for a directory that `copycat init` is still writing to', async () => {
  const options = { directory: 'data', fileSystem: new MemoryFileSystem() }
  const member = { memberId: 1, context: new SystemContext(), logger: silentLogger }
  const ofInit = await new Storage(options).open(member)

  const opening = new PatientStorage(options).open(member)
  await new Promise((resolve) => setImmediate(resolve))
  await ofInit.close()

  const opened = await opening
  await opened.close()
  expect(opened.identity).toEqual(ofInit.identity)
})
