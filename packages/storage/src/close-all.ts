import type { File } from './file-system.ts'

/**
 * Closes the parts in order, also after one has failed, so that no file stays open.
 * @throws (rejects) with the first failure.
 */
export async function closeAll(parts: readonly (Pick<File, 'close'> | undefined)[]): Promise<void> {
  const errors: unknown[] = []
  for (const part of parts) {
    try {
      await part?.close()
    } catch (error) {
      errors.push(error)
    }
  }

  if (errors.length > 0) throw errors[0]
}
