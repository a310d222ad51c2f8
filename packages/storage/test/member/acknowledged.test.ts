import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { MemberStorage } from '../../src/member/member-storage.ts'
import { silentLogger, SystemContext } from '@copycat/utils'
import { expect, it } from 'vitest'
import { bootstrapAlone } from '../steps.ts'

const entries = [
  { server: '0123456789abcdef', term: 3, index: 2 ** 40 },
  { server: 'fedcba9876543210', term: 2, index: 7 },
]

async function open(fileSystem: MemoryFileSystem): Promise<MemberStorage> {
  const member = await new Storage({ directory: 'data', fileSystem, maxSegmentSize: 2_048 }).open({
    memberId: 1,
    context: new SystemContext(),
    logger: silentLogger,
  })

  await bootstrapAlone(member)
  await member.openLog()
  return member
}

/** Stores the entries, closes the member, calls `between`, and returns what the member reads when it opens again. */
async function storeAndReopen(between: (fileSystem: MemoryFileSystem) => void): Promise<MemberStorage['acknowledged']> {
  const fileSystem = new MemoryFileSystem()
  const member = await open(fileSystem)
  expect(member.acknowledged).toEqual([])

  member.storeAcknowledged([...entries, ...entries])
  member.storeAcknowledged(entries)
  await member.close()
  between(fileSystem)

  const again = await open(fileSystem)
  const { acknowledged } = again
  await again.close()
  return acknowledged
}

it('a member remembers the acknowledged entries after a restart', async () => {
  expect(await storeAndReopen(() => undefined)).toEqual(entries)
})

it.each([0, 5, 9, 13, 20, 60])('a file that is corrupt at byte %i is ignored', async (at) => {
  const acknowledged = await storeAndReopen((fileSystem) => {
    const bytes = fileSystem.contentOf('data/acknowledged')!.slice()
    bytes[at]! ^= 0x80
    fileSystem.overwrite('data/acknowledged', bytes)
  })

  expect(acknowledged).toEqual([])
})

it('a full disk does not stop the member', async () => {
  const fileSystem = new MemoryFileSystem()
  const member = await open(fileSystem)
  fileSystem.faults.capacity = 0

  expect(() => member.storeAcknowledged(entries)).not.toThrow()

  delete fileSystem.faults.capacity
  await member.close()
})
