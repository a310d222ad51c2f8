/**
 * The cases that every file system must pass, for any test runner.
 *
 * @example
 * import { describe, it } from 'vitest'
 * testFileSystem({
 *   test: { describe, it },
 *   create: async () => ({ fileSystem: new MyFileSystem(), directory: 'data', dispose: async () => {} }),
 *   unsupported: [
 *     { capability: 'powerCut', reason: 'the tests cannot cut the power' },
 *     { capability: 'fullDisk', reason: 'the disk belongs to others too' },
 *   ],
 * })
 *
 * @packageDocumentation
 */
export { testFileSystem } from './test-file-system.ts'
