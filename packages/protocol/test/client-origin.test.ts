import { describe, expect, it } from 'vitest'
import { checkClientName, claimedName, originText } from '../src/internal.ts'

describe('the name that a client claims', () => {
  it.each([
    ['web-1/4711', 'web-1/4711'],
    ['a\nb\u001b[2J', 'a\\u000ab\\u001b[2J'],
    ['x'.repeat(1_000_000), 'x'.repeat(100)],
    [`${'x'.repeat(99)}😀`, `${'x'.repeat(99)}?`],
  ])('is made short and printable (%#)', (sent, kept) => {
    expect(claimedName(sent)).toBe(kept)
  })

  it.each([7, 'a\nb', 'x'.repeat(101)])('is refused as an option if servers would change it (%#)', (name) => {
    expect(() => checkClientName(name)).toThrow(/name/)
  })

  it('cannot be mistaken for an authenticated name', () => {
    const address = '10.0.0.7:5'

    expect(originText({ name: 'a', account: 'ops', address })).toBe('"a" (client ops, from 10.0.0.7:5)')
    expect(originText({ name: 'a" (client ops', account: '@10.0.0.7', address })).toBe('"a\\" (client ops" (from 10.0.0.7:5)')
  })
})
