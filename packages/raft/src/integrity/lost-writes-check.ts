import type { RaftCore } from '@copycat/consensus'
import type { MemberStorage } from '@copycat/storage/internal'
import { LostWritesError } from '../base/errors.ts'

/**
 * Helps to detect a server that has lost acknowledged entries, for example because its directory is an old copy. The consensus
 * core tracks what each server has acknowledged, and detects the loss. This class persists those acknowledgements, and builds the
 * `LostWritesError`.
 */
export class LostWritesCheck {
  private readonly core: RaftCore
  private readonly storage: MemberStorage
  private hasLostWrites = false

  constructor(core: RaftCore, storage: MemberStorage) {
    this.core = core
    this.storage = storage
  }

  /** An error that names the acknowledged entry which this server has lost, or undefined if no loss is known. */
  get problem(): LostWritesError | undefined {
    const { id, lostWrite, lastIndex, lastTerm } = this.core
    if (lostWrite === undefined) return undefined
    return new LostWritesError(
      `member ${id} acknowledged entry ${lostWrite.index} of term ${lostWrite.term}, but its log ends with entry `
        + `${lastIndex} of term ${lastTerm}: its directory is an old copy, or its disk has lost writes`,
    )
  }

  /** Stores the known acknowledgements on disk. Called every second, and when the server stops. */
  keep(): void {
    this.storage.storeAcknowledged(this.core.acknowledged)
  }

  /** Called after each batch of inputs. A newly found loss is stored at once, so that a restart does not hide it. */
  settled(): void {
    const hasLostWrites = this.core.lostWrite !== undefined
    if (hasLostWrites && !this.hasLostWrites) this.keep()
    this.hasLostWrites = hasLostWrites
  }
}
