import { permanent } from '@copycat/kit'
import { StateMachineTester } from '@copycat/executor/testing'
import { checkMalformedOperations, type MalformedOperations, rawOperation } from '@copycat/resource-manager/testing'
import { describe, expect, it } from 'vitest'
import { TakeBlock } from '../src/distributed-id-generator.ts'
import { DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator } from '../src/index.ts'
import { Increment, GetLong, SetLong } from '../src/long-operations.ts'
import { CompareAndSet, Get, Set, SetIfVersion } from '../src/value-operations.ts'

const huge = Number.MAX_SAFE_INTEGER
const beyond = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f]

const cases: Readonly<Record<string, MalformedOperations>> = {
  'a number': {
    create: () => DistributedAtomicLong.stateMachine(),
    before: [new SetLong(2n ** 63n - 1n)],
    refused: {
      'a sum beyond 64 bits': new Increment(1n),
      'a sum that is cut short': rawOperation(new Increment(1n), 1, 2, 3),
      'a flag that is neither yes nor no': rawOperation(new Increment(1n), 1, 0, 0, 0, 0, 0, 0, 0, 2),
    },
    noOps: [new Increment(0n)],
    probe: new GetLong(),
  },
  'a value': {
    create: () => DistributedAtomicValue.stateMachine(),
    before: [new Set({ value: 'v', retention: permanent })],
    refused: {
      'a time to live beyond 2^53': rawOperation(new Set({ value: 'v', retention: permanent }), ...beyond),
      'an expected value that is cut short': rawOperation(
        new CompareAndSet({ expected: 'v', acceptsNone: false, value: 'w', retention: permanent }),
        0,
        0,
        9,
        1,
      ),
    },
    noOps: [
      new SetIfVersion({ version: huge, value: 'w', retention: permanent }),
      new CompareAndSet({ expected: 'w', acceptsNone: true, value: 'w', retention: permanent }),
    ],
    probe: new Get(),
  },
}

describe('Malformed operations of other software', () => {
  it.each(Object.keys(cases))('are refused by %s with a clear error, and change nothing on any server', (name) => {
    checkMalformedOperations(cases[name]!)
  })

  it.each([0, 1_025, huge - 200, huge])('cannot take %d ids at once, so that there are always some left', (count) => {
    const session = new StateMachineTester(DistributedIdGenerator.stateMachine()).register()

    expect(() => session.submit(new TakeBlock(count))).toThrow('a block must have 1 to 1024 ids')
    expect(session.submit(new TakeBlock(1))).toBe(3)
  })
})
