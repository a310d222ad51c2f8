import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type Calendar, firstOccurrence, isValidCalendar, lastOccurrence } from '../../src/calendar/calendar.ts'
import { parseSchedule } from '../../src/client/parse-schedule.ts'
import { zoneOffsets } from '../../src/calendar/zone-offsets.ts'

function calendarOf(cron: string, timeZone: string = 'UTC'): Calendar {
  return { ...parseSchedule({ cron, timeZone }).calendar, offsets: zoneOffsets(timeZone, Date.UTC(2024, 5)) }
}

/** The first dates of a calendar from a time on. */
function occurrences(calendar: Calendar, from: number, count: number): Date[] {
  const times = [firstOccurrence(calendar, from)]
  while (times.length < count) times.push(firstOccurrence(calendar, times.at(-1)! + 1))

  return times.map((time) => new Date(time))
}

const withoutYear = (date: Date): string => date.toISOString().slice(5, 19)
const withoutSeconds = (date: Date): string => date.toISOString().slice(0, 16)

describe('the dates of a calendar', () => {
  it.each([
    ['0 3 * * 1-5', 'UTC', '2024-06-07T03:00:01', '06-10T03:00:00 06-11T03:00:00'],
    ['0 3 * * mon-fri', 'Europe/Lisbon', '2024-06-07T00:00', '06-07T02:00:00 06-10T02:00:00'],
    ['*/20 59 23 31 12 *', 'UTC', '2024-12-31T23:59:30', '12-31T23:59:40 12-31T23:59:00'],
    ['0 0 13 * 5', 'UTC', '2024-08-08T00:00', '08-09T00:00:00 08-13T00:00:00 08-16T00:00:00'],
    ['@daily', 'Asia/Kathmandu', '2024-06-07T00:00', '06-07T18:15:00'],
    // Summer time begins: 02:30 does not exist. Then it ends: 02:30 exists twice.
    ['0,30 2 * * *', 'Europe/Berlin', '2025-03-29T01:15', '03-29T01:30:00 03-30T01:00:00 03-31T00:00:00'],
    ['30 2 * * *', 'Europe/Berlin', '2025-10-25T00:00', '10-25T00:30:00 10-26T00:30:00 10-27T01:30:00'],
    ['30 * * * *', 'Europe/Berlin', '2025-03-30T00:00', '03-30T00:30:00 03-30T01:30:00 03-30T02:30:00'],
    ['30 * * * *', 'Europe/Berlin', '2025-10-26T00:00', '10-26T00:30:00 10-26T01:30:00 10-26T02:30:00'],
    ['0 12 * * *', 'America/New_York', '2034-03-11T00:00', '03-11T17:00:00 03-12T16:00:00'],
  ])('%s in %s, from %s on, are %s', (cron, timeZone, from, expected) => {
    const calendar = calendarOf(cron, timeZone)

    const dates = occurrences(calendar, Date.parse(`${from}Z`), expected.split(' ').length)

    expect(dates.map(withoutYear).join(' ')).toBe(expected)
  })

  it('include the 29th of February, also after eight years', () => {
    expect(firstOccurrence(calendarOf('0 0 29 2 *', 'Europe/Berlin'), Date.UTC(2024, 5))).toBe(Date.UTC(2028, 1, 28, 23))
    expect(firstOccurrence(calendarOf('0 0 29 2 *'), Date.UTC(2096, 2))).toBe(Date.UTC(2104, 1, 29))
  })

  it.each(['Australia/Lord_Howe', 'Africa/Casablanca', 'America/Santiago'])('in %s are what its clocks show', (timeZone) => {
    const calendar = calendarOf('15 12 * * *', timeZone)
    const clock = new Intl.DateTimeFormat('en-GB', { timeZone, timeStyle: 'medium' })
    const daysOfTenYears = 3_653

    const dates = occurrences(calendar, Date.UTC(2024, 5) + 1, daysOfTenYears)
    const shown = new Set(dates.map((date) => clock.format(date)))

    expect(isValidCalendar(calendar)).toBe(true)
    expect([...shown]).toEqual(['12:15:00'])
    expect(dates.at(-1)!.toISOString()).toMatch(/^2034-06/)
  })

  it('are the same whether time goes through them or jumps', async () => {
    const calendars = ['*/7 1-3 * * *', '30 2 * * 0', '0 */5 1,15 * 3'].map((cron) => calendarOf(cron, 'Europe/Berlin'))
    const from = fc.integer({ min: Date.UTC(2025, 2, 20), max: Date.UTC(2025, 10) })

    const property = fc.property(fc.constantFrom(...calendars), from, fc.nat(1_000_000_000), (calendar, start, jump) => {
      const first = firstOccurrence(calendar, start)
      let last = first

      while (firstOccurrence(calendar, last + 1) <= first + jump) last = firstOccurrence(calendar, last + 1)

      expect(lastOccurrence(calendar, first, first + jump)).toBe(last)
    })

    await fc.assert(property)
  })
})

it.each([
  ['0/15 * * * *', '2028-01-01T00:15 2028-01-01T00:30 2028-01-01T00:45'],
  ['0 0 L * *', '2028-01-31T00:00 2028-02-29T00:00 2028-03-31T00:00'],
  ['0 0 0 15,l * *', '2028-01-15T00:00 2028-01-31T00:00 2028-02-15T00:00'],
  ['0 0 L feb/5 *', '2028-02-29T00:00 2028-07-31T00:00 2028-12-31T00:00'],
  ['0 0 * * 3/2', '2028-01-02T00:00 2028-01-05T00:00 2028-01-07T00:00'],
])('%s occurs at %s', (cron, expected) => {
  const calendar = calendarOf(cron)

  const dates = occurrences(calendar, Date.UTC(2028, 0) + 1, 3)

  expect(isValidCalendar(calendar)).toBe(true)
  expect(dates.map(withoutSeconds).join(' ')).toEqual(expected)
})
