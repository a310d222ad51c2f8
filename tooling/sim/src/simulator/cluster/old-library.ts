import { StateMachineExecutor } from '@copycat/executor'
import { capabilitiesOf } from '@copycat/replicated-state'
import { StateMachine } from '@copycat/state-machine'
import { capabilitiesAt, definitionPrefix, type StateMachineRuntime } from '@copycat/state-machine/runtime'
import type { Logger } from '@copycat/utils'

/** The types that the workloads bring along. Their revisions depend on the application's release, not on Copycat's. */
const workloadTypes: ReadonlySet<string> = new Set(['state-machine', 'ledger', 'journal', 'alarm-clock'])

/** Whether Copycat itself has the code of this type. That includes `copycat`, the type that stands for its sessions. */
export function isBuiltInType(type: string): boolean {
  return !workloadTypes.has(type) && !type.startsWith(definitionPrefix)
}

/** Makes a server act like one whose release of Copycat ends at `revision`: it announces no later one, and stops at one. */
export function withOldLibrary(
  machine: StateMachine | StateMachineRuntime,
  revision: number,
  logger: Logger,
): StateMachineRuntime {
  const onTimerError = (error: unknown): void => logger.error('a state machine timer failed', error)
  const runtime = machine instanceof StateMachine ? new StateMachineExecutor(machine, { onTimerError }) : machine

  const capabilities = new Map(capabilitiesOf(runtime))
  for (const [type, code] of capabilities)
    if (isBuiltInType(type)) capabilities.set(type, capabilitiesAt(Math.min(revision, code.revision), code))

  return Object.defineProperty(runtime, 'capabilities', { value: capabilities })
}
