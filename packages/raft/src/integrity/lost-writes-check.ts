import type { RaftCore } from '@copycat/consensus'
import type { MemberStorage } from '@copycat/storage'
import { LostWritesError } from '../base/errors.ts'

/**
 * Helps to detect a server that has lost acknowledged entries, for example because its directory is an old copy. The consensus
 * core tracks what each server has acknowledged, and detects the loss. This class persists those acknowledgements, and builds the
 * `LostWritesError`.
 */
export class LostWritesCheck {
  private readonly core: RaftCore
  private readonly storage: MemberStorage
  private readonly missingSegment: Error | undefined
  private hasLostWrites = false

  constructor(core: RaftCore, storage: MemberStorage, missingSegment: Error | undefined) {
    this.core = core
    this.storage = storage
    this.missingSegment = missingSegment
  }

  /** An error that names the acknowledged entry which this server has lost, or undefined if no loss is known. */
  get problem(): LostWritesError | undefined {
    const { id, lostWrite, lastIndex, lastTerm } = this.core
    if (lostWrite === undefined) return undefined
    if (this.missingSegment !== undefined)
      return new LostWritesError(`member ${id} has lost entries: ${this.missingSegment.message}`)

    return new LostWritesError(
      `member ${id} acknowledged entry ${lostWrite.index} of term ${lostWrite.term}, but its log ends with entry `
        + `${lastIndex} of term ${lastTerm}: its directory is an old copy, or its disk has lost writes`,
    )
  }

  /** Whether this server knows of no other voter, so that no leader can ever give it back what it has lost. */
  get isAlone(): boolean {
    const { configuration, acknowledged, id } = this.core
    // The lost entries may include those that added a member.
    const isListed = (server: string): boolean => configuration.servers.some(({ incarnation }) => incarnation === server)
    return (
      acknowledged.every(({ server }) => isListed(server))
      && configuration.servers.every((server) => server.id === id || server.role !== 'voter')
    )
  }

  /** Stores the known acknowledgements on disk. Called every second, and when the server stops. */
  storeAcknowledged(): void {
    this.storage.storeAcknowledged(this.core.acknowledged)
  }

  /** Called after each batch of inputs. A newly found loss is stored at once, so that a restart does not hide it. */
  storeIfNewlyLost(): void {
    const hasLostWrites = this.core.lostWrite !== undefined
    if (hasLostWrites && !this.hasLostWrites) this.storeAcknowledged()
    this.hasLostWrites = hasLostWrites
  }
}
