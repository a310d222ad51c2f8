import { StateMachineTester } from '@copycat/executor/testing'
import {
  countField,
  decodeField,
  defineCommand,
  defineQuery,
  encodeField,
  listField,
  noResult,
  recordField,
  textField,
} from '@copycat/kit'
import { describe, expect, it } from 'vitest'
import { firstGroupChangeField } from '../src/formats/group-operations.ts'
import { openInput, openResult, openValue } from '../src/formats/open-records.ts'
import { needsRetired } from '../src/formats/retired/fallbacks.ts'
import { firstSettingsChangeField } from '../src/formats/settings.ts'
import { ViewCounts, ViewSettings } from '../src/formats/views.ts'
import { JobQueueStateMachine } from '../src/server/job-queue-state-machine.ts'

const first = recordField<{ id: number }>({ id: countField })

describe('a result', () => {
  const earlier = listField(openResult(first), 2)
  const later = listField(openResult(first, { label: textField }), 2)
  const records = [{ id: 1, label: 'é' }, { id: 2 }]

  it('keeps an added field', () => {
    expect(decodeField(later, encodeField(later, records))).toStrictEqual(records)
  })

  it('is read by an earlier release without the added field', () => {
    expect(decodeField(earlier, encodeField(later, records))).toStrictEqual([{ id: 1 }, { id: 2 }])
  })

  it('of an earlier release is read by a later one', () => {
    expect(decodeField(later, encodeField(earlier, [{ id: 1 }]))).toStrictEqual([{ id: 1 }])
  })
})

describe('a stored value', () => {
  const value = openValue(first, { label: textField })

  it('keeps its bytes while it has no added field', () => {
    expect(encodeField(value, { id: 300 })).toEqual(encodeField(first, { id: 300 }))
  })

  it.each([{ id: 1 }, { id: 1, label: 'é' }])('is read again: %j', (record) => {
    expect(decodeField(value, encodeField(value, record))).toStrictEqual(record)
  })
})

describe('an input', () => {
  const earlier = openInput(first)
  const later = openInput<{ id: number }, { size: number }>(first, { size: { field: countField, rule: 'openRecords' } })
  const malformed = openInput<{ id: number }, { size: string }>(first, { size: { field: textField, rule: 'openRecords' } })
  const bytes = encodeField(later, { id: 1, size: 2 })

  function refusalBy(input: typeof earlier, encoded: Uint8Array, revision: number): unknown {
    // Outside of the `try`, because a member that fails to decode a command doesn't upgrade its queue first.
    const decoded = decodeField(input, encoded)
    try {
      input.accept(decoded, revision)
    } catch (error) {
      return error
    }
    return undefined
  }

  it('is accepted with an added field from the revision of its rule on', () => {
    expect(later.accept(decodeField(later, bytes), 4)).toStrictEqual({ id: 1, size: 2 })
  })

  it.each([
    ['valid', bytes],
    ['malformed', encodeField(malformed, { id: 1, size: 'two' })],
  ])('with a %s early field is refused as by a release that lacks the field', (_, encoded) => {
    const refusal = refusalBy(later, encoded, 3)

    expect(refusal).toMatchObject({ code: 'COPYCAT_UNKNOWN_OPERATION', outcome: 'not-applied' })
    expect(refusal).toEqual(refusalBy(earlier, encoded, 3))
  })

  it('goes in a retired operation only if that can carry its fields', () => {
    expect(needsRetired(later, { id: 1 }, 3)).toBe(true)
    expect(needsRetired(later, { id: 1, size: 2 }, 3)).toBe(false)
    expect(needsRetired(later, { id: 1 }, 4)).toBe(false)
  })
})

describe('a queue refuses, and applies no part of,', () => {
  const added = { size: { field: countField, rule: 'openRecords' } } as const
  const LaterSettings = defineCommand('changeSettings', openInput(firstSettingsChangeField, added), noResult)
  const LaterGroup = defineCommand('changeGroup', openInput(firstGroupChangeField, added), noResult)
  const request = openInput(recordField<{ group: string }>({ group: textField }), added)
  const LaterCounts = defineQuery('viewCounts', request, noResult)

  it.each([
    ['an unknown setting', new LaterSettings({ isPaused: true, size: 1 })],
    ["an unknown group's setting", new LaterGroup({ group: 'g', isPaused: true, size: 1 })],
    ['a query with an unknown filter', new LaterCounts({ group: 'g', size: 1 })],
  ])('%s', (_, operation) => {
    const session = new StateMachineTester(new JobQueueStateMachine()).register()

    expect(() => session.submit(operation)).toThrow('that a job queue lacks at revision')

    expect(session.submit(new ViewSettings({})).isPaused).toBe(false)
    expect(session.submit(new ViewCounts({ group: 'g' })).isPaused).toBe(false)
  })
})
