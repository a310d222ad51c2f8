import { readFileSync } from 'node:fs'
import { StateMachineExecutor } from '@copycat/executor'
import { Serializer } from '@copycat/serializer'
import { describe, expect, it } from 'vitest'
import { allResources, type ResourceType } from '../src/index.ts'

/** Encoded operations of all resources, from the files with which their packages check the format. */
const recorded = ['atomic', 'collections', 'coordination', 'jobs'].flatMap((group) => {
  const file = new URL(`../../resources-${group}/test/golden/formats.json`, import.meta.url)
  const { operations } = JSON.parse(readFileSync(file, 'utf8')) as { operations: Readonly<Record<string, string>> }
  return Object.values(operations).map((digits) => Buffer.from(digits, 'hex'))
})

/** An encoded value that nobody can decode without a deep stack. */
const deepValue = Buffer.alloc(3000, 0x91)
const rounds = 400
const sessions = [1, 2]

/** A serializer for results and events. Operations of the resources have codecs of their own. */
class ResultSerializer extends Serializer {
  override readOperation(): never {
    throw new Error('the serializer has decoded an operation of a resource')
  }
}

/** Applies operations in an order that depends on nothing, and returns all that a client or another server could notice. */
function outcomes(type: ResourceType): string[] {
  const seen: string[] = []
  const note = (of: () => unknown): void => {
    try {
      const result = of()
      seen.push(result === undefined ? 'nothing' : Buffer.from(result as string, 'latin1').toString('hex'))
    } catch (error) {
      seen.push(String(error), String((error as Error).cause))
    }
  }

  const executor = new StateMachineExecutor(type.stateMachine(), {
    serializer: new ResultSerializer(),
    host: { publish: (session, event) => void seen.push(`${session}: ${Buffer.from(event).toString('hex')}`) },
  })
  const known = recorded.filter((bytes) => executor.operations.includes(bytes.toString('latin1', 1, 1 + bytes[0]!)))

  for (const session of sessions) executor.sessionRegistered(session, { index: session, time: 1 })
  for (let round = 1; round <= rounds; round++) {
    const operation = known[(round * 7919) % known.length]!
    const bytes = round % 3 === 0 ? Buffer.concat([operation, deepValue]) : operation
    const position = { index: 10 + round, time: round * 10 }
    executor.advance(position.time, position.index)

    note(() => executor.command(bytes, 0, bytes.length, position, sessions[round % 2]!))
    note(() => executor.query(bytes, 0, bytes.length, position, sessions[round % 2]!))
    seen.push(String(executor.stateHash()))
  }

  return seen
}

/**
 * Calls `run` when this share of the stack is in use. It descends until the stack overflows and runs on the way back, because
 * the size of a frame changes between two descents when V8 optimizes the function, or gives that up.
 */
function below<T>(share: number, run: () => T): T | undefined {
  let deepest = 0
  let result: T | undefined

  function descend(depth: number): void {
    deepest = depth
    try {
      descend(depth + 1)
    } catch (error) {
      if (depth < deepest * share) throw error
    }
    if (depth === Math.floor(deepest * share)) result = run()
  }

  descend(0)
  return result
}

describe('the remaining stack', () => {
  it.each(allResources.map((type) => [type.type, type] as const))('changes no result of a %s', (_name, type) => {
    const expected = outcomes(type)
    expect(expected.filter((line) => line.includes('has decoded an operation'))).toEqual([])
    expect(new Set(expected).size).toBeGreaterThan(10)

    for (const share of [0.3, 0.6, 0.8]) expect(below(share, () => outcomes(type))).toEqual(expected)
  })
})
