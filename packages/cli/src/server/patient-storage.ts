import { setTimeout } from 'node:timers/promises'
import { Storage } from '@copycat/all'
import { CopycatError } from '@copycat/utils'

const attempts = 15
const retryDelay = 200

/** Waits a moment for a directory that is in use, because `copycat init` may be writing to it just as the server starts. */
export class PatientStorage extends Storage {
  override async open(...member: Parameters<Storage['open']>): ReturnType<Storage['open']> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await super.open(...member)
      } catch (error) {
        if (attempt === attempts || !CopycatError.is(error, 'COPYCAT_STORAGE_LOCKED')) throw error
        await setTimeout(retryDelay)
      }
    }
  }
}
