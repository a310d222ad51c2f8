import { IndeterminateError, NotLeaderError } from '@copycat/protocol'
import { LeadershipTransferError } from '@copycat/raft'
import { OutdatedCodeError } from '@copycat/state-machine/runtime'
import { ConfigurationError, TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { restoreError, thrownError } from '../src/thread/thrown-error.ts'

const crossed = (error: unknown): Error => restoreError(structuredClone(thrownError(error)))

describe('an error from the thread of a replica', () => {
  it('has the class that the methods of Cluster promise, with its fields', () => {
    expect(crossed(new NotLeaderError(3, { outcome: 'unknown' }))).toMatchObject({
      leader: 3,
      outcome: 'unknown',
      name: 'NotLeaderError',
    })

    const errors = [
      new NotLeaderError(undefined),
      new LeadershipTransferError('nobody took over'),
      new IndeterminateError('leadership was lost'),
      new ConfigurationError('to', 5, 'must be another voter'),
    ]

    for (const error of errors) {
      const reported = crossed(error)
      expect(reported).toBeInstanceOf(error.constructor)
      expect(reported).toMatchObject({ code: error.code, outcome: error.outcome, message: error.message })
    }
  })

  it('has code, name and message if its class is not known', () => {
    expect(crossed(new TimeoutError('too late', { outcome: 'unknown' }))).toMatchObject({
      code: 'COPYCAT_TIMEOUT',
      outcome: 'unknown',
      name: 'TimeoutError',
      message: 'too late',
    })
    expect(crossed(new RangeError('x'.repeat(2_000)))).toMatchObject({ name: 'RangeError', message: 'x'.repeat(2_000) })
    expect(crossed(new ConfigurationError('storage', { open: () => {} }, 'must be plain'))).toMatchObject({
      option: 'storage',
      value: '{ open: [Function: open] }',
    })
    expect(crossed('text')).toMatchObject({ name: 'Error', message: 'text' })
  })
})

it('the error of a member whose code is too old keeps its code on the way from another thread', () => {
  const error = new OutdatedCodeError('revision 2 of map', 'entry 7')

  const restored = restoreError(structuredClone(thrownError(error)))

  expect(restored).toMatchObject({ name: 'OutdatedCodeError', code: 'COPYCAT_OUTDATED_CODE' })
})
