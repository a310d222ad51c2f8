import { MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expect, it } from 'vitest'

const clusterId = '0123456789abcdef0123456789abcdef'

it('keeps the first incarnation of each bootstrap member, also when calls overlap', async () => {
  const fileSystem = new MemoryFileSystem()
  const open = () =>
    new Storage({ directory: 'data', fileSystem }).open({ memberId: 1, context: new SystemContext(), logger: silentLogger })
  const storage = await open()
  const { incarnation } = storage.identity

  await storage.storeBootstrap({
    clusterId,
    members: [
      { id: 1, incarnation },
      { id: 2, incarnation: '' },
      { id: 3, incarnation: '' },
    ],
  })

  const meetings = [
    storage.storeInitialMembers([{ id: 2, incarnation: 'b' }]),
    storage.storeInitialMembers([
      { id: 3, incarnation: 'c' },
      { id: 4, incarnation: 'no initial member' },
    ]),
    storage.storeInitialMembers([{ id: 2, incarnation: 'emptied' }]),
  ]

  // Closing waits for the calls, because another process may use the directory afterwards.
  await storage.close()

  const bootstrap = {
    clusterId,
    members: [
      { id: 1, incarnation },
      { id: 2, incarnation: 'b' },
      { id: 3, incarnation: 'c' },
    ],
  }
  expect((await Promise.all(meetings)).at(-1)).toEqual(bootstrap)

  const again = await open()
  expect(again.identity.bootstrap).toEqual(bootstrap)

  await again.close()
})
