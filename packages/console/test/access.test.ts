import { expect, it } from 'vitest'
import { Access } from '../src/access.ts'

const token = 'ein Schlüssel, den niemand rät'
const encoded = encodeURIComponent(token)

it.each([
  ['the token', { 'x-copycat-token': encoded }, true],
  ['no header', {}, false],
  ['a longer token', { 'x-copycat-token': `${encoded}0` }, false],
  ['the token in a cookie', { cookie: `x-copycat-token=${encoded}` }, false],
])('a request with %s', (_, headers, isAllowed) => {
  expect(new Access(token).allows(headers)).toBe(isAllowed)
})

it('ignores the line break after a token that was read from a file', () => {
  expect(new Access(`${token}\n`).allows({ 'x-copycat-token': encoded })).toBe(true)
})
