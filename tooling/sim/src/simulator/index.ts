// The simulated cluster with its faults and checks, as the workloads and the command use it.
export type { ClientWorld } from './cluster/sim-client.ts'
export { errorText } from './error-text.ts'
export {
  faultClasses,
  lastingFaultClasses,
  messageFaultClasses,
  stagedFaultClasses,
  streamFaultClasses,
} from './faults/fault-classes.ts'
export type { FaultClass, PlannedFault, StagedFaultClass } from './faults/fault-classes.ts'
export { editPhases, editScenario } from './faults/edited-deploy.ts'
export { drawPlan } from './faults/fault-plan.ts'
export { withRestores } from './faults/restores.ts'
export { profileNames } from './faults/run-options.ts'
export type { ProfileName, RunOptions, Overload } from './faults/run-options.ts'
export type { Invariant } from './invariants.ts'
export { passivation } from './marked-places.ts'
export type { RunInstruments } from './marked-places.ts'
export { drawOptions } from './profiles/swarm.ts'
export { runOnce } from './run-once.ts'
export type { RunHooks, RunResult } from './run-result.ts'
export { isCausedByFaults } from './scripted/counted-client.ts'
export { Replicas } from './replicas/replicas.ts'
export { resourceReplica } from './replicas/resource-replica.ts'
export { StoreMachine } from './workload/store-machine.ts'
export { Change, Free, Look } from './workload/store-operations.ts'
export type { StoreAction, StoreEvent, StoreInput, StoreOutput } from './workload/store-operations.ts'
export type { Outages, Workload, WorkloadPorts } from './workload/workload.ts'
