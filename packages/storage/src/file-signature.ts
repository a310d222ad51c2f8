import type { FileSystem } from './file-system.ts'

/** The first four bytes of a file, as text. */
export async function readSignature(fileSystem: Pick<FileSystem, 'open'>, path: string): Promise<string> {
  const file = await fileSystem.open(path)
  const bytes = await file.read(0, 4).finally(() => file.close())
  return String.fromCharCode(...bytes)
}
