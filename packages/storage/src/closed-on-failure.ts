import type { File } from './file-system.ts'

/** Closes the file if `work` fails, because no other code holds the file yet and it would leak. */
export async function closedOnFailure<T>(file: Pick<File, 'close'>, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    await file.close()
    throw error
  }
}
