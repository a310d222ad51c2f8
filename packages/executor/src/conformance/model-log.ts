import { type Operation, Query } from '@copycat/protocol'
import type { SessionEnd } from '@copycat/state-machine/runtime'
import type { LogIndex, SessionId } from '@copycat/utils'
import type { SeededRandom } from '@copycat/utils/testing'
import { operationBytes } from '../executor-snapshot.ts'
import type { StateMachineSetup } from './suite-options.ts'

/** The content of a log entry. The number of a session is the index of its registration. */
export type LogContent =
  | { readonly kind: 'register' }
  | { readonly kind: 'end'; readonly session: SessionId; readonly end: SessionEnd }
  | { readonly kind: 'command'; readonly session: SessionId; readonly operation: Uint8Array }
  /** `step`: milliseconds by which the time of day jumps. */
  | { readonly kind: 'tick'; readonly step?: number }

export type LogEntry = LogContent & { readonly index: LogIndex; readonly time: number }

/** A log, and queries to ask after its entries. */
export interface ModelLog {
  /** The first entry has index 1. */
  readonly entries: readonly LogEntry[]
  readonly queries: ReadonlyMap<LogIndex, readonly Uint8Array[]>
}

/** Makes a random log. Sessions start and end, time sometimes leaps, and the time of day also steps back. */
export function randomLog(setup: StateMachineSetup, random: SeededRandom): ModelLog {
  const open: SessionId[] = []
  const entries: LogEntry[] = []
  const queries = new Map<LogIndex, Uint8Array[]>()
  let time = 1_000_000

  const drawContent = (index: LogIndex): LogContent => {
    if (open.length === 0 || random.chance(0.04)) {
      open.push(index)
      return { kind: 'register' }
    }

    const session = random.pick(open)
    if (random.chance(0.04)) {
      open.splice(open.indexOf(session), 1)
      return { kind: 'end', session, end: random.chance(0.5) ? 'closed' : 'expired' }
    }

    if (random.chance(0.05)) return { kind: 'tick', step: [0, 3_000, -2_000][index % 3]! }
    return { kind: 'command', session, operation: operationBytes(drawCommand(index), setup.serializer) }
  }

  const drawCommand = (index: LogIndex): Operation<unknown> => {
    for (let tries = 0; tries < 1000; tries++) {
      const operation = setup.operation(random, index)
      if (!(operation instanceof Query)) return operation
      queries.set(index, [...(queries.get(index) ?? []), operationBytes(operation, setup.serializer)])
    }
    throw new RangeError('operation() returned a thousand queries in a row, but no command')
  }

  for (let index = 1; index <= setup.entries; index++) {
    time += random.chance(0.1) ? random.integer(2000) : random.integer(20)
    entries.push({ ...drawContent(index), index, time })
  }

  return { entries, queries }
}
