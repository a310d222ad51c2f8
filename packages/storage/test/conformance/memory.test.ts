// @module-tag lengthy
import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { MemoryFileSystemFaults } from '../../src/memory-file-system.ts'
import { testFileSystem } from '@copycat/storage/conformance'
import { tuned } from '@copycat/utils/flow'
import { describe, it } from 'vitest'
import { logOf } from './log-of.ts'
import { testLog } from './test-log.ts'

describe('MemoryFileSystem', () => {
  testFileSystem({
    test: { describe, it },
    create: async () => {
      const faults: MemoryFileSystemFaults = {}
      const fileSystem = new MemoryFileSystem(faults)
      return {
        fileSystem,
        directory: 'data',
        powerCut: async () => {
          fileSystem.powerCut()
          return fileSystem
        },
        limit: async (bytes) => {
          faults.capacity = fileSystem.usedBytes + bytes
        },
        dispose: async () => {},
      }
    },
  })
})

describe('the log of a member, in memory', () => {
  testLog({
    test: { describe, it },
    create: async () => {
      const fileSystem = new MemoryFileSystem()
      return {
        ...logOf(new Storage({ directory: 'data', fileSystem, maxSegmentSize: 16_384, ...tuned({ cacheBytes: 4_096 }) })),
        powerCut: async () => {
          fileSystem.powerCut()
        },
      }
    },
  })
})
