import { AbortedError, ClosedError, CopycatError, TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import * as errors from '../src/errors.ts'
import { decodeError, encodeError, maxErrorDataBytes } from '../src/wire-error.ts'

const received = (error: CopycatError): CopycatError => decodeError(encodeError(error))

describe('an error on the wire', () => {
  it.each(
    [
      errors.ApplicationError,
      errors.ForbiddenError,
      errors.IndeterminateError,
      errors.OverloadedError,
      errors.ProtocolError,
      errors.QuotaError,
      errors.ResultTooLargeError,
      errors.SessionExpiredError,
      errors.TooLargeError,
      errors.UnknownOperationError,
      errors.UnknownResourceError,
      AbortedError,
      ClosedError,
      TimeoutError,
    ].map((type) => [type.name, type] as const),
  )('keeps the class %s, its message and its outcome', (_, type) => {
    for (const outcome of ['not-applied', 'applied', 'unknown'] as const) {
      const error = received(new type('why', { outcome }))
      expect(error.constructor).toEqual(type)
      expect(error.message).toBe('why')
      expect(error.outcome).toEqual(outcome)
    }
  })

  it('keeps a code that this release does not know', () => {
    expect(received(new CopycatError('COPYCAT_NEW', 'why', { outcome: 'applied' }))).toMatchObject({
      code: 'COPYCAT_NEW',
      outcome: 'applied',
    })
  })

  it.each([
    ['too large', 'x'.repeat(maxErrorDataBytes)],
    ['not serializable', () => 1],
  ])('arrives without data that is %s', (_, data) => {
    const error = received(new errors.ApplicationError('why', { code: 'SOLD_OUT', data })) as errors.ApplicationError

    expect(error.code).toBe('SOLD_OUT')
    expect(error.message).toBe('why')
    expect(error.data).toBeUndefined()
  })

  it('survives the truncation of its message within a surrogate pair', () => {
    expect(received(new errors.QuotaError(`${'€'.repeat(1_023)}😀`)).message).toBe(`${'€'.repeat(1_023)}?`)
  })

  it('has an unknown outcome if it is malformed', () => {
    expect(decodeError(encodeError(new errors.QuotaError('why')).subarray(0, -1))).toMatchObject({
      code: 'COPYCAT_PROTOCOL',
      outcome: 'unknown',
    })
  })
})
