import { expect, it } from 'vitest'
import { bytesText } from '../src/bytes-text.ts'
import { joinBytes } from '../src/join-bytes.ts'
import { looksLikeSecret } from '../src/looks-like-secret.ts'

it('a number of bytes is shown in the largest unit that it fills', () => {
  expect([0, 1_023, 1_536, 3 * 2 ** 30].map(bytesText)).toEqual(['0 B', '1023 B', '1.5 KiB', '3.0 GiB'])
})

it('parts are joined in order', () => {
  expect(joinBytes([Uint8Array.of(1), new Uint8Array(), Uint8Array.of(2, 3)])).toEqual(Uint8Array.of(1, 2, 3))
})

it.each([
  ['-----BEGIN PRIVATE KEY-----', true],
  ['0123456789abcdef'.repeat(4), true],
  ['/etc/copycat/server.key', false],
  ['COPYCAT_MEMBER_SECRET', false],
])('%s looks like a secret: %s', (text, expected) => {
  expect(looksLikeSecret(text)).toBe(expected)
})
