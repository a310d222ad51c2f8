import { assert } from '@copycat/utils'
import { isChanging, isSameMembership, markedFor } from '../configuration/change.ts'
import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'
import { configure } from '../finish-change.ts'

/**
 * Why a membership change cannot start now.
 * @experimental
 */
export type ChangeRefusal =
  /** This server does not lead. */
  | 'not-leader'
  /** The no-op of this leader, or the newest configuration, is not committed yet (§4.1). */
  | 'too-early'
  /** The previous change is in joint consensus already, so it cannot be aborted. */
  | 'under-way'

/** Appends the new configuration, which takes effect at once (§4.1). */
export function handleConfigure(state: RaftState, { settings, servers }: Extract<Input, { type: 'configure' }>): void {
  assert(state.role === 'leader', 'only a leader changes the configuration')

  const present = state.configurations.newest.configuration
  const changed = { ...present, settings: { ...present.settings, ...settings } }
  if (servers === undefined) return configure(state, changed)

  assert(refusalOf(state, servers) === undefined, 'one change of the members at a time')
  configure(state, markedFor(changed, servers))
}

/**
 * Returns why a membership change to `goal` cannot start now, or undefined if it can.
 * @param goal all servers as they should be after the change.
 */
export function refusalOf(state: RaftState, goal: Parameters<typeof markedFor>[1]): ChangeRefusal | undefined {
  if (state.role !== 'leader') return 'not-leader'

  const { index, configuration } = state.configurations.newest
  // A change of addresses alone affects no majority, so it is safe at any time.
  if (isSameMembership(configuration, markedFor(configuration, goal))) return undefined

  if (state.commitIndex < state.noopIndex || state.commitIndex < index) return 'too-early'
  return configuration.isJoint === true && isChanging(configuration) ? 'under-way' : undefined
}
