import { UnknownOperationError } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import { OutdatedCodeError } from '@copycat/state-machine/runtime'
import { withCheck } from './capability-names.ts'
import type { LogIndex } from '@copycat/utils'
import type { Registration } from './handler-table.ts'
import type { TypeRevisions } from './type-revisions.ts'

/** An operation in a transaction. */
export interface EncodedPart {
  readonly bytes: Uint8Array
  readonly start: number
  readonly end: number
  readonly isQuery: boolean
  /** Whether the transaction is a log entry, which all members run. Otherwise it only reads, and one member answers it. */
  readonly isLogged: boolean
}

/**
 * Finds the registration that runs an operation's `check`. The log says which checks are active, so that old and new code give
 * the same answer.
 * @param entry the log index of the transaction; undefined if only this member answers it.
 * @throws {UnknownOperationError} when the operation takes no part in transactions; {OutdatedCodeError}.
 */
export function checkOf(
  { type, check }: Registration,
  machine: StateMachine,
  revisions: TypeRevisions,
  entry: LogIndex | undefined,
): Registration {
  // Such a machine keeps and cleans commands by their index, and all commands of a transaction have the same index.
  if (machine.compaction === 'entries')
    throw new UnknownOperationError('a state machine that is compacted by entries cannot be used in a transaction')

  const { operations } = revisions.active ?? revisions.code
  if (operations.has(check?.announced ?? type.operation + withCheck)) {
    if (check !== undefined) return check
    if (entry !== undefined)
      throw new OutdatedCodeError(`the check of '${type.operation}' of ${revisions.type}`, `entry ${entry}`)
  }

  throw new UnknownOperationError(`'${type.operation}' cannot be used in a transaction: register it with a check`)
}
