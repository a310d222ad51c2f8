import assert from 'node:assert/strict'
import { countField, defineCommand, noResult, textField } from '@copycat/protocol/codecs'
import { operationBytes } from '../executor-snapshot.ts'
import { StateMachineExecutor } from '../state-machine-executor.ts'
import type { StateMachineSetup } from './suite-options.ts'

/** The command that `Subscribers` handles. It isn't public, so an application's random operations can't include it. */
const Subscribe = defineCommand('subscribe', { id: countField, topic: textField }, noResult)

/** Fails if a state machine has `Subscribers`, but leaves them out of its `owningSessions()`. */
export function checkSubscribersAreListed(setup: StateMachineSetup): void {
  // They may be listed only from a revision that the resource class declares, which the suite can't see.
  const isForgotten = omitsSubscriber(setup) && omitsSubscriber(setup, Number.MAX_SAFE_INTEGER)

  assert.ok(!isForgotten, 'owningSessions() must include subscribers.owningSessions(), or subscriptions are never removed')
}

function omitsSubscriber(setup: StateMachineSetup, revision?: number): boolean {
  const { serializer } = setup
  const executor = new StateMachineExecutor(setup.create(), { serializer, host: { publish: () => {} } })
  const hasSubscribers = executor.operations.includes('endSubscriptions')
  if (!hasSubscribers || !executor.hooks.listsOwners) return false

  const { type, code } = executor.revisions
  if (revision !== undefined) executor.activate(new Map([[type, { ...code, revision }]]))

  const session = 1
  const command = operationBytes(new Subscribe({ id: 1, topic: '' }), serializer)
  executor.sessionRegistered(session, { index: 1, time: 0 })
  executor.command(command, 0, command.length, { index: 2, time: 0 }, session)

  return !executor.hooks.mayBeOwner(session)
}
