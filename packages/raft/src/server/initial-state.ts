import { noClockOffset, type StateMachineRuntime } from '@copycat/state-machine/runtime'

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
