import { runInNewContext } from 'node:vm'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { checkDuration, checkInteger, toDate, toEpochMilliseconds, toMilliseconds, withoutTemporal } from '../src/index.ts'

const instant = Temporal.Instant.from('2030-01-01T00:00:00.123456789Z')

describe('toMilliseconds', () => {
  it.each([
    ['PT1H30M', 5_400_000],
    ['P1W2D', 9 * 86_400_000],
    ['P1D', 86_400_000],
    ['PT0S', 0],
    ['-P1DT1S', -86_401_000],
    ['PT0.0000001S', 1],
  ])('converts %s to %d', (text, millis) => {
    expect(toMilliseconds('ttl', Temporal.Duration.from(text))).toBe(millis)
  })

  it('gives the time that passes in UTC', async () => {
    const count = fc.nat(1_000)
    const fields = fc.record({ weeks: count, days: count, hours: count, minutes: count, seconds: count, milliseconds: count })
    const start = instant.toZonedDateTimeISO('UTC')

    await fc.assert(
      fc.property(fields, (given) => {
        const elapsed = start.add(given).epochMilliseconds - start.epochMilliseconds
        expect(toMilliseconds('ttl', Temporal.Duration.from(given))).toBe(elapsed)
      }),
    )
  })

  it.each(['P1M', 'P1Y', 'P1M1D'])('refuses %s, and shows it', (text) => {
    expect(() => toMilliseconds('ttl', Temporal.Duration.from(text))).toThrow(
      `option ttl must not have months or years, whose length varies (use days instead), but is "${text}"`,
    )
  })

  it('accepts a duration of another realm', () => {
    expect(toMilliseconds('ttl', runInNewContext('Temporal.Duration.from("PT2S")') as unknown)).toBe(2_000)
  })
})

describe('points in time', () => {
  it.each([instant, instant.toZonedDateTimeISO('Asia/Tokyo'), new Date(instant.epochMilliseconds)])('converts %s', (value) => {
    expect(toDate(value)).toEqual(new Date('2030-01-01T00:00:00.123Z'))
    expect(toEpochMilliseconds(value)).toBe(Date.UTC(2030, 0, 1, 0, 0, 0, 123))
  })

  it('leaves a date without a time zone to the caller, who refuses it', () => {
    const local = Temporal.PlainDateTime.from('2030-01-01T10:00')

    expect(() => checkInteger('runAt', toEpochMilliseconds(local), 0)).toThrow('but is "2030-01-01T10:00:00"')
  })
})

describe('checkDuration', () => {
  it('returns milliseconds', () => {
    expect(checkDuration('timeout', Temporal.Duration.from('PT5S'))).toBe(5_000)
  })

  it('shows the duration that it refuses', () => {
    expect(() => checkDuration('timeout', Temporal.Duration.from('-PT5S'))).toThrow('but is "-PT5S"')
  })
})

describe('withoutTemporal', () => {
  it('converts durations and points in time, and keeps the other options', () => {
    const options = { timeout: Temporal.Duration.from('PT1S'), before: instant, name: 'a', size: 3 }

    expect(withoutTemporal(options)).toEqual({ timeout: 1_000, before: new Date(instant.epochMilliseconds), name: 'a', size: 3 })
  })
})
