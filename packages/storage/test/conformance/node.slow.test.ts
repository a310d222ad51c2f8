import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Storage } from '@copycat/storage'
import { NodeFileSystem } from '../../src/node/node-file-system.ts'
import { ReadOnlyFileSystem } from '../../src/node/read-only-file-system.ts'
import { testFileSystem } from '@copycat/storage/conformance'
import { tuned } from '@copycat/utils/flow'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, it } from 'vitest'
import { logOf } from './log-of.ts'
import { testLog } from './test-log.ts'

const powerCut = { capability: 'powerCut', reason: 'the power of this machine stays on' } as const

async function folder(): Promise<{ readonly directory: string; readonly remove: () => Promise<void> }> {
  const directory = await mkdtemp(join(tmpdir(), 'copycat-conformance-'))
  return { directory, remove: () => removeFolder(directory) }
}

describe.each([NodeFileSystem, ReadOnlyFileSystem])('%o', (FileSystem) => {
  testFileSystem({
    test: { describe, it },
    create: async () => {
      const { directory, remove } = await folder()
      return { fileSystem: new FileSystem(), directory, dispose: remove }
    },
    unsupported: [powerCut, { capability: 'fullDisk', reason: 'the disk belongs to others too' }],
  })
})

describe('the log of a member, on disk', () => {
  testLog({
    test: { describe, it },
    create: async () => {
      const { directory, remove } = await folder()
      const setup = logOf(new Storage({ directory, maxSegmentSize: 16_384, ...tuned({ cacheBytes: 4_096 }) }))
      return { ...setup, dispose: () => setup.dispose().then(remove) }
    },
    unsupported: [powerCut],
  })
})
