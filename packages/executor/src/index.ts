/**
 * Runs a `StateMachine`: it calls the handlers, fires the timers and takes the snapshots. Only servers and tests need it.
 *
 * @example
 * const runtime = new StateMachineExecutor(new Counter())
 *
 * @packageDocumentation
 */
export { DeterminismGuard } from './determinism-guard.ts'
export { StateMachineExecutor } from './state-machine-executor.ts'
