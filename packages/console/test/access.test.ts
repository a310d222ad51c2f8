import { createHmac } from 'node:crypto'
import { expect, it, onTestFinished, vi } from 'vitest'
import { Access } from '../src/access.ts'

const access = new Access('a token that nobody guesses')
const cookie = access.setCookie(false).split(';')[0]!
const wrong = `${cookie.slice(0, -64)}${'0'.repeat(64)}`

it.each([
  ['the cookie among others', `a=1; ${cookie};b=2`, true],
  ['another value', wrong, false],
  ['a longer value', `${cookie}0`, false],
  ['a longer name', `x${cookie}`, false],
  ['as many characters in more bytes', `${cookie.slice(0, -1)}é`, false],
  ['thousands of empty cookies', ';'.repeat(15_000), false],
  ['many guesses under the right name', `${wrong}; `.repeat(180) + cookie, false],
])('a header with %s is judged without hashing', (_, header, expected) => {
  const digest = vi.spyOn(Object.getPrototypeOf(createHmac('sha256', '')) as { digest(): unknown }, 'digest')
  onTestFinished(() => digest.mockRestore())

  expect(access.hasCookie(header)).toBe(expected)
  expect(digest).not.toHaveBeenCalled()

  access.isToken(header)
  expect(digest).toHaveBeenCalledOnce()
})
