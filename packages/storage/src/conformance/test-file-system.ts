import { checkOptions } from '@copycat/utils'
import { diskCases } from './disk-cases.ts'
import { fileCases } from './file-cases.ts'
import type { FileSystemCapability, FileSystemSetup } from './file-system-setup.ts'
import { folderCases } from './folder-cases.ts'
import { register, type SuiteOptions } from './suite.ts'

/** Registers the cases that every `FileSystem` must pass. Each case gets its own setup. */
export function testFileSystem(options: SuiteOptions<FileSystemSetup, FileSystemCapability>): void {
  checkOptions(options, { test: true, create: true, unsupported: true }, 'testFileSystem(options)')
  options.test.describe('conforms to the file system contract', () => {
    register(options, [...fileCases, ...folderCases, ...diskCases])
  })
}
