/**
 * Runs a `StateMachine`: it calls the handlers, fires the timers and takes the snapshots. Only servers and tests need it.
 *
 * This package is a building block and not for applications. These exports can change in any release.
 *
 * @example
 * const runtime = new StateMachineExecutor(new Counter())
 *
 * @packageDocumentation
 */

// The runtime for one state machine.
export { DeterminismGuard } from './determinism-guard.ts'
export { StateMachineExecutor } from './state-machine-executor.ts'

// What the resource manager shares among its executors, or checks once for each type.
export { TimerQueue } from './timers/timer-queue.ts'
export { TypeRevisions } from './type-revisions.ts'
export { isKnownDeterministic } from './determinism-guard.ts'
export { isBuiltIn } from './built-in.ts'
export { checkInitialState, findStateFault } from './state/machine-state.ts'
export { SessionTable } from './session-table.ts'
export { operationNameAt, unreadableFields } from './handler-table.ts'
