import { expect, it } from 'vitest'
import { describeDisks } from '../../src/quotas/space-quota.ts'

const mebibyte = 1024 * 1024

it('says how much is free on each disk, and how much is needed', () => {
  const disk = (id: number, free: number) => ({
    id,
    pressure: 'low-space' as const,
    freeBytes: free * mebibyte,
    neededBytes: 12 * mebibyte,
  })

  expect(describeDisks([disk(2, 9), disk(3, 0)])).toBe(
    'the disks of members 2 and 3 are nearly full (9.0 MiB free, 12.0 MiB needed; 0 B free, 12.0 MiB needed)',
  )
  expect(describeDisks([disk(1, 9), disk(2, 9), disk(3, 9)])).toContain('members 1, 2 and 3 are')
  expect(describeDisks([disk(1, 500)])).toBe(
    'the disk of member 1 is nearly full (no file can be created; check the quota of the file system)',
  )
})
