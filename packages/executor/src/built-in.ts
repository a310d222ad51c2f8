import type { StateMachine } from '@copycat/state-machine'

/**
 * Whether this is the state machine of a built-in or defined resource. These follow two rules that save work: a session comes to
 * own something only through a command of its own, and a timer's handler never changes its command. A subclass may break them,
 * so an inherited mark does not count.
 */
export function isBuiltIn(machine: StateMachine): boolean {
  return Object.hasOwn(machine.constructor, '~builtIn')
}
