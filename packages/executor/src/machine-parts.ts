import type { Serializer } from '@copycat/serializer'
import type { StateMachine } from '@copycat/state-machine'
import type { EntryLedger } from './entry-ledger.ts'
import type { HandlerScope } from './handler-scope.ts'
import type { HandlerTable } from './handler-table.ts'
import type { SessionTable } from './session-table.ts'
import type { MachineState } from './state/machine-state.ts'
import type { MachineTimers } from './timers/machine-timers.ts'
import type { TypeRevisions } from './type-revisions.ts'

/** A configured state machine, with what its executor keeps for it. */
export interface MachineParts {
  readonly machine: StateMachine
  readonly state: MachineState
  readonly scope: HandlerScope
  readonly serializer: Serializer
  readonly handlers: HandlerTable
  readonly revisions: TypeRevisions
  readonly sessions: SessionTable
  readonly timers: MachineTimers
  readonly entries: EntryLedger
}
