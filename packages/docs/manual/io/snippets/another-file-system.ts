import { MemoryFileSystem } from '@copycat/storage'
import { testFileSystem } from '@copycat/storage/conformance'
import { describe, it } from 'node:test'

testFileSystem({
  test: { describe, it },
  create: async () => ({ fileSystem: new MemoryFileSystem(), directory: 'data', dispose: async () => {} }),
  unsupported: [
    { capability: 'powerCut', reason: 'covered by another test' },
    { capability: 'fullDisk', reason: 'covered by another test' },
  ],
})
