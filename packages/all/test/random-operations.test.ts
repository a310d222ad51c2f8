// @module-tag lengthy
import { StateMachineExecutor } from '@copycat/executor'
import type { Position } from '@copycat/state-machine'
import { stopsServer } from '@copycat/state-machine/runtime'
import type { SessionId } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { allResources } from '../src/index.ts'

const steps = 1_000

/** Numbers at which codecs and state machines could go wrong. */
const numbers = [0, 0, 1, 1, 1, 2, 2, 3, 4, 7, 127, 300, 2 ** 31, 2 ** 32, 2 ** 50, 2 ** 51, Number.MAX_SAFE_INTEGER]

/** What no handler may throw: nobody has thought of such an operation. */
const unforeseen = new Set(['TypeError', 'InvariantError', 'ReferenceError', 'HaltError'])

/** One server with the state machine, and what it has told its clients. */
class Server {
  readonly executor: StateMachineExecutor
  readonly events: string[] = []

  constructor(type: (typeof allResources)[number]) {
    this.executor = new StateMachineExecutor(type.stateMachine(), {
      onTimerError: (error) => this.events.push(String(error)),
    })
    this.executor.attach({
      publish: (session, event) => this.events.push(`${session} ${Buffer.from(event).toString('hex')}`),
    })
  }

  /** The result of an operation as text, or why it is refused. */
  submit(kind: 'command' | 'query', bytes: Uint8Array, at: Position, session: SessionId): string {
    try {
      const result = this.executor[kind](bytes, 0, bytes.length, at, session)
      return `result ${typeof result === 'string' ? result : Buffer.from(result ?? []).toString('latin1')}`
    } catch (error) {
      const { name, message } = error as Error
      if (stopsServer(error) || unforeseen.has(name)) throw error
      return `${name}: ${message}`
    }
  }
}

describe('Operations with random fields', () => {
  it.each(allResources.map((type) => [type.type, type] as const))(
    'neither stop the type %s nor make its servers differ',
    (_, type) => {
      const random = randomOf(type.type.length)
      const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)]!
      const first = new Server(type)
      let other = new Server(type)
      const names = first.executor.operations
      const position = { index: 0, time: 1_000_000 }
      const sessions: SessionId[] = []

      const runOnBoth = (run: (server: Server) => unknown): void => {
        const result = run(first)
        const otherResult = run(other)
        const events = first.events.splice(0)
        const otherEvents = other.events.splice(0)

        // A call of `expect` for each operation would take most of the time.
        if (result !== otherResult || events.join() !== otherEvents.join()) {
          expect(otherResult).toEqual(result)
          expect(otherEvents).toEqual(events)
        }
      }

      for (let step = 0; step < steps; step++) {
        position.index += 1
        const chance = random()
        if (sessions.length < 3) {
          sessions.push(position.index)
          runOnBoth(({ executor }) => executor.sessionRegistered(position.index, position))
        } else if (chance < 0.02) {
          const [ended] = sessions.splice(Math.floor(random() * 3), 1)
          runOnBoth(({ executor }) => executor.sessionEnded(ended!, 'expired', position))
        } else if (chance < 0.1) {
          position.time += Math.floor(random() * 1_000)
          runOnBoth(({ executor }) => executor.advance(position.time, position.index))
        } else {
          const bytes = operation(pick(names), () => pick(numbers), random)
          const session = pick(sessions)

          // One of them finds no such operation.
          for (const kind of ['command', 'query'] as const)
            runOnBoth((server) => server.submit(kind, bytes, { ...position }, session))
        }

        if (step % 50 !== 0) continue
        expect(other.executor.stateHash()).toBe(first.executor.stateHash())

        // The other server goes on from a snapshot.
        other = new Server(type)
        other.executor.restoreSessions(sessions)
        other.executor.install(first.executor.snapshot())
      }
    },
  )
})

/** An operation with this name and a few fields: numbers, and short texts with their lengths. */
function operation(name: string, number: () => number, random: () => number): Uint8Array {
  const bytes = [name.length, ...Buffer.from(name)]
  for (let left = Math.floor(random() * 6); left > 0; left--) {
    if (random() < 0.7) bytes.push(...varint(number()))
    else bytes.push(2, 1, 107 + Math.floor(random() * 2))
  }

  return Uint8Array.from(bytes)
}

function varint(number: number): number[] {
  return number < 128 ? [number] : [(number % 128) + 128, ...varint(Math.floor(number / 128))]
}

/** Random numbers from 0 to 1 that are the same in every run. */
function randomOf(seed: number): () => number {
  let state = seed + 1
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return state / 2 ** 32
  }
}
