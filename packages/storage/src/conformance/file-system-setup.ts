import type { File, FileSystem } from '../file-system.ts'
import type { SuiteCase } from './suite.ts'

/** The environment of one case of `testFileSystem`, isolated from all others. */
export interface FileSystemSetup {
  readonly fileSystem: FileSystem
  /** An empty folder that exists, and survives a power cut. */
  readonly directory: string
  /**
   * Cuts the power of the machine: everything may be lost that was not synced. Required unless `powerCut` is in `unsupported`.
   * @returns a file system on the same disk.
   */
  powerCut?(): Promise<FileSystem>
  /** Limits the free space of the disk to `bytes`; Infinity removes the limit. Required unless `fullDisk` is in `unsupported`. */
  limit?(bytes: number): Promise<void>
  /** Releases everything. */
  dispose(): Promise<void>
}

/** Capabilities that a setup may lack. */
export type FileSystemCapability = 'powerCut' | 'fullDisk'

/** One case of `testFileSystem`. */
export type FileSystemCase = SuiteCase<FileSystemSetup, FileSystemCapability>

/** Returns `length` bytes of test data that depend on their position and on `seed`. */
export function pattern(length: number, seed = 1): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => 1 + ((index * 31 + seed * 97 + (index >> 8)) % 255))
}

/** Makes a file with this content. It is durable when the promise resolves. */
export async function makeFile({ fileSystem, directory }: FileSystemSetup, name: string, bytes: Uint8Array): Promise<File> {
  const file = await fileSystem.open(`${directory}/${name}`, { create: true })
  file.write(bytes, 0)
  await file.sync()
  await fileSystem.syncDirectory(directory)
  return file
}

/** The whole content of a file. */
export async function readContent(fileSystem: FileSystem, path: string): Promise<Uint8Array> {
  const file = await fileSystem.open(path)
  try {
    return await file.read(0, await file.size())
  } finally {
    await file.close()
  }
}
