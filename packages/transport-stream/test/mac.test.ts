import { describe, expect, it } from 'vitest'
import { isSameDigest } from '../src/mac.ts'

describe('isSameDigest', () => {
  it('compares every byte, and lengths', () => {
    const digest = new Uint8Array(32).fill(7)

    expect(isSameDigest(digest, digest.slice())).toBe(true)
    for (let at = 0; at < 32; at++) expect(isSameDigest(digest, digest.with(at, 8))).toBe(false)
    expect(isSameDigest(digest, digest.subarray(1))).toBe(false)
  })
})
