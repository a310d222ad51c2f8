import { describe, expect, it } from 'vitest'
import { caseOf, repeat } from '../src/replay/replay.ts'
import { formatResult } from '../src/replay/report.ts'

describe('caseOf', () => {
  it('is the run of a seed', () => {
    expect(caseOf({ seed: 3, profile: 'speed', mutant: undefined })).toMatchObject({
      options: { seed: 3, profile: 'speed', servers: 5 },
    })
    expect(caseOf({ seed: 3, profile: 'speed', mutant: undefined })).not.toHaveProperty('mutant')
  })

  it('with a mutant, is the run of the seed in the search for the mutant', () => {
    expect(caseOf({ seed: 3, profile: 'default', mutant: 'frame-checksum-unchecked' })).toMatchObject({
      mutant: 'frame-checksum-unchecked',
      options: { depth: 'stream', faultMillis: 20_000 },
    })
  })
})

describe('formatResult', () => {
  it('shows messages, options and servers, and the violation last', { timeout: 60_000 }, async () => {
    const lines = formatResult(await repeat(caseOf({ seed: 1, profile: 'default', mutant: 'quorum-too-small' })))

    expect(lines.filter((line) => /^ +\d+\.\d{3} {2}server-\d -> server-\d {2}message/.test(line)).length).toBeGreaterThan(2)
    expect(lines.indexOf('')).toBeLessThanOrEqual(200)
    expect(lines).toContain('faultMillis         20000')
    expect(lines.some((line) => /^member 1 is (follower|leader|candidate) in term \d+/.test(line))).toBe(true)
    expect(lines.at(-1)).toMatch(
      /^commit-by-majority was violated .* The rule: A leader commits only .* which no majority of the disks holds/,
    )
  })
})
