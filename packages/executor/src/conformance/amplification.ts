import assert from 'node:assert/strict'
import { readOperationName } from '@copycat/protocol'
import type { SeededRandom } from '@copycat/utils/testing'
import type { DeterminismGuard } from '../determinism-guard.ts'
import { LargeOperations } from './large-operations.ts'
import { randomLog } from './model-log.ts'
import { ModelReplica, type Output } from './model-replica.ts'
import type { StateMachineSetup } from './suite-options.ts'
import { countCharacters } from './text-meter.ts'

/** The leader admits a command on the assumption that each of its bytes becomes at most this many bytes of state. */
const maxFactor = 128

/** What any command may add on top of that, for example for the bookkeeping of one slice of a long loop. */
const freeGrowth = 128 * 1024

/** The largest response that a server sends. Any operation may also process this many stored characters. */
const maxResponseBytes = 16 * 1024 * 1024

/** A server buffers this many bytes of events for a session, so a larger event never arrives. */
const maxEventBytes = 8 * 1024 * 1024

/** The log of this case is this many times as long as those of the other cases. */
const lengthFactor = 3

/**
 * Applies a log in which some operations carry large values or long lists, so that the short ones between them meet a state full
 * of large values. Timers and the ends of sessions run too, but are not measured, because no request stands behind them.
 * @throws {AssertionError} if an operation grows the state, processes text or answers out of proportion to its own size.
 */
export function checkAmplification(setup: StateMachineSetup, random: SeededRandom, determinismGuard: DeterminismGuard): void {
  const replica = new ModelReplica(setup, determinismGuard)
  const large = new LargeOperations(setup.serializer)
  const length = lengthFactor * setup.entries

  const operation: StateMachineSetup['operation'] = (_, index) => {
    const small = setup.operation(random, index)
    const enlarged = random.chance(0.3) ? large.withLargeValues(small, random) : small
    // Long lists come last, because they can bury the large values under hundreds of small ones.
    return index > 0.6 * length && random.chance(0.5) ? large.withLongList(enlarged, random) : enlarged
  }
  const { entries, queries } = randomLog({ ...setup, operation, entries: length }, random)

  for (const entry of entries) {
    if (entry.kind === 'command') {
      replica.apply({ kind: 'tick', index: entry.index, time: entry.time })
      const before = replica.memoryBytes()
      checkWork(entry.operation, entry.index, () => replica.apply(entry))
      const growth = replica.memoryBytes() - before
      assert.ok(
        growth <= maxFactor * entry.operation.length + freeGrowth,
        `${describe(entry.operation, entry.index)} grew the state by ${growth} bytes. The leader reserves only ${maxFactor} `
          + 'times the size of a command, so a command must not copy large stored values',
      )
    } else replica.apply(entry)

    for (const query of queries.get(entry.index) ?? [])
      checkWork(query, entry.index, () => ({ result: replica.query(query), events: [] }))
  }
}

function checkWork(operation: Uint8Array, index: number, run: () => Output): void {
  const { result: output, characters } = countCharacters(run)
  const subject = describe(operation, index)

  assert.ok(
    characters <= maxFactor * operation.length + maxResponseBytes,
    `${subject} processed ${characters} characters. Do not scan or copy a stored value for each mention of its key, and make `
      + 'any loop over large values call executor.consumeStep() in proportion to their size',
  )

  assert.ok(
    output.result.length <= maxResponseBytes,
    `${subject} built a result of ${output.result.length} bytes, which no server can send. Return it in pages`,
  )

  for (const { length } of output.events)
    assert.ok(length <= maxEventBytes, `${subject} published an event of ${length} bytes, which no server can deliver. Split it`)
}

function describe(operation: Uint8Array, index: number): string {
  return `at entry ${index}, the operation '${readOperationName(operation, 0, operation.length)}' of ${operation.length} bytes`
}
