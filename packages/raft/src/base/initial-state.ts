import { noClockOffset, type StateMachineRuntime } from '@copycat/state-machine/runtime'
import { ConfigurationError } from '@copycat/utils'

/** The state machines that have been claimed. A released one has the function that restores its initial state. */
const usedMachines = new WeakMap<object, 'claimed' | (() => void)>()

/**
 * Reserves a state machine for one replay of a log. A second replay would apply the commands on top of their own effects.
 * @param createRuntime configures the state machine. If it throws, nothing is reserved.
 * @throws {ConfigurationError} if it has been claimed before, unless it was released and can be reset.
 */
export function claimStateMachine(machine: object, createRuntime: () => StateMachineRuntime): StateMachineRuntime {
  const reset = usedMachines.get(machine)
  if (reset === 'claimed') throw alreadyUsed(machine)

  try {
    reset?.()
  } catch {
    throw alreadyUsed(machine)
  }

  const runtime = createRuntime()
  usedMachines.set(machine, 'claimed')
  return runtime
}

/**
 * Lets a failed attempt be repeated with the same state machine.
 * @param reset undoes what the attempt has applied, if anything. It runs at the next claim.
 */
export function releaseStateMachine(machine: object, reset: () => void = () => {}): void {
  usedMachines.set(machine, reset)
}

function alreadyUsed(machine: object): ConfigurationError {
  const message =
    `the ${machine.constructor.name} passed as stateMachine has already been used, so commands would be applied to it twice. `
    + 'Create a new instance each time you open a server or recover a backup'

  return new ConfigurationError('stateMachine', machine.constructor.name, 'must be a new instance', message)
}

/**
 * Remembers the state of a state machine that has applied nothing yet.
 * @returns a function that brings the state machine back to it. It throws if the state machine could not be captured.
 */
export function rememberInitialState(runtime: StateMachineRuntime): () => void {
  try {
    const chunks = [...runtime.snapshot()]
    return () => {
      runtime.setClockOffset?.(noClockOffset)
      runtime.restoreSessions([])
      runtime.install(chunks)
    }
  } catch (error) {
    return () => {
      throw error
    }
  }
}
