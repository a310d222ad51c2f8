import { runInNewContext } from 'node:vm'
import { afterEach, expect, it, vi } from 'vitest'
import { zoneOffsets } from '../../src/calendar/zone-offsets.ts'

afterEach(() => void vi.unstubAllGlobals())

const refusal = (text: string): Error =>
  expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', option: 'timeZone', message: expect.stringContaining(text) }) as Error

it('names the option of a wrong zone if Temporal is from another realm, as under Jest', () => {
  vi.stubGlobal('Temporal', runInNewContext('Temporal'))

  expect(() => zoneOffsets('BST', 0)).toThrow(refusal('time zone database'))
})

it('needs Temporal for every zone but UTC, and says so', () => {
  vi.stubGlobal('Temporal', undefined)

  expect(zoneOffsets('UTC', 0)).toEqual([])
  expect(() => zoneOffsets('Europe/Lisbon', 0)).toThrow(refusal('this runtime has no Temporal'))
})
