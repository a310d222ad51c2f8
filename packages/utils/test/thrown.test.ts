import { expect, it } from 'vitest'
import { messageOf, toError } from '../src/index.ts'

it('an error stays itself, and any other thrown value becomes its text', () => {
  const error = new RangeError('too far')

  expect(toError(error)).toBe(error)
  expect(toError(404)).toEqual(new Error('404'))
  expect([error, 'plain', undefined].map(messageOf)).toEqual(['too far', 'plain', 'undefined'])
})
