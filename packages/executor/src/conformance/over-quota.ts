import assert from 'node:assert/strict'
import { Query } from '@copycat/protocol'
import type { SessionId } from '@copycat/utils'
import type { SeededRandom } from '@copycat/utils/testing'
import type { DeterminismGuard } from '../determinism-guard.ts'
import { operationBytes } from '../executor-snapshot.ts'
import { type LogContent, randomLog } from './model-log.ts'
import { ModelReplica } from './model-replica.ts'
import type { StateMachineSetup } from './suite-options.ts'

/** The log that fills the state, and the log over quota, are this many times as long as those of the other cases. */
const lengthFactor = 5

/**
 * The allowed growth is computed from at least this many bytes, so that one more timer in a tiny state does not fail the test.
 */
const minFilledBytes = 32 * 1024

/** Log entries between two measurements of the state's memory. */
const countInterval = 10

/**
 * Fills a state machine, puts it over quota, and then applies all that a server cannot refuse: commands that are always allowed,
 * timers, and ends of sessions.
 * @throws {AssertionError} if the state grows by more than a twentieth, or such a command gives its session something to own.
 */
export function checkOverQuota(setup: StateMachineSetup, random: SeededRandom, determinismGuard: DeterminismGuard): void {
  const length = lengthFactor * setup.entries
  const replica = new ModelReplica(setup, determinismGuard)
  for (const entry of randomLog({ ...setup, entries: length }, random).entries) replica.apply(entry)

  const apply = (content: LogContent, time: number = replica.time): unknown =>
    replica.apply({ ...content, index: replica.applied + 1, time })
  apply({ kind: 'register' })
  const newcomer = replica.applied
  const mustOwnNothing = replica.ownsNothing(newcomer)

  const filledBytes = replica.memoryBytes()
  const maxBytes = filledBytes + Math.max(filledBytes, minFilledBytes) / 20

  replica.isOverQuota = true
  for (let step = 1; step <= length; step++) {
    const session: SessionId = random.pick(replica.sessions)
    const operation = allowedCommand(setup, random, replica)
    if (session !== newcomer && random.chance(0.02)) apply({ kind: 'end', session, end: 'expired' })
    else if (operation !== undefined && random.chance(0.6)) apply({ kind: 'command', session, operation })
    // Time leaps to the next timer, so that also the rare ones fire many times.
    else apply({ kind: 'tick' }, replica.nextDue === Infinity ? replica.time : Math.max(replica.time, replica.nextDue))

    assert.ok(
      !mustOwnNothing || replica.ownsNothing(newcomer),
      `a command that is always allowed over quota gave its session something to own, at entry ${replica.applied}`,
    )

    if (step % countInterval !== 0) continue
    const bytes = replica.memoryBytes()
    assert.ok(
      bytes <= maxBytes,
      `over quota, the state grew from ${filledBytes} to ${bytes} bytes by entry ${replica.applied}: `
        + 'timers, hooks and commands that are always allowed must check executor.isOverQuota before they store more',
    )
  }
}

/** A random command that a server accepts under any quota alarm. Undefined if five tries find none. */
function allowedCommand(setup: StateMachineSetup, random: SeededRandom, replica: ModelReplica): Uint8Array | undefined {
  for (let tries = 0; tries < 5; tries++) {
    const operation = setup.operation(random, replica.applied + 1)
    const bytes = operationBytes(operation, setup.serializer)
    if (!(operation instanceof Query) && replica.isAlwaysAllowed(bytes)) return bytes
  }
  return undefined
}
