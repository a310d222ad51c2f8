// The scheduler and the simulated processes, without vitest. The simulator builds its network and its disks on them.
export { forbidAmbientCalls } from './process/ambient-guard.ts'
export { SimClock } from './process/sim-clock.ts'
export { SimContext } from './process/sim-context.ts'
export { ProcessEnded, SimProcess } from './process/sim-process.ts'
export { onUnhandled } from './process/unhandled.ts'
export { nextEventLoopTurn } from './time/event-loop.ts'
export { Scheduler } from './time/scheduler.ts'
export type { ScheduledProcess, SimEvent } from './time/sim-event.ts'
