import { runInNewContext } from 'node:vm'
import { HeapBuffer } from '@copycat/buffer'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Serializer, type TypeSerializer } from '../src/index.ts'

const instant = Temporal.Instant.from('2030-10-27T01:30:00.123456789Z')
const zoned = instant.toZonedDateTimeISO('Europe/Lisbon')

const temporalValues = [
  instant,
  Temporal.Instant.fromEpochMilliseconds(0),
  zoned,
  zoned.withTimeZone('-03:30').withCalendar('hebrew'),
  zoned.toPlainDate(),
  zoned.toPlainDate().withCalendar('japanese'),
  zoned.toPlainTime(),
  zoned.toPlainDateTime(),
  zoned.toPlainDate().toPlainYearMonth(),
  zoned.toPlainDate().withCalendar('chinese').toPlainMonthDay(),
  Temporal.Duration.from('-P1Y2M3W4DT5H6M7.008S'),
]

const instantAsText: TypeSerializer<Temporal.Instant> = {
  write: (value, output) => void output.writeString(value.toString()),
  read: (input) => Temporal.Instant.from(input.readString()),
}

const describeValue = (value: unknown) => ({ type: value?.constructor, text: String(value) })

describe('a serializer', () => {
  const serializer = new Serializer()

  it.each([...temporalValues, Float16Array.of(1.5, -2)])('gives %s back as what it was', (value) => {
    const lenient = serializer.readObject<{ value: unknown }>(serializer.encodeLenient({ value }))

    expect(describeValue(serializer.copy(value))).toEqual(describeValue(value))
    expect(describeValue(lenient.value)).toEqual(describeValue(value))
  })

  it('keeps each unit of a duration', async () => {
    const count = fc.nat(100_000)
    const fields = fc.record({ weeks: count, minutes: count, seconds: count, milliseconds: count, nanoseconds: count })

    await fc.assert(
      fc.property(fields, (given) => void expect(serializer.copy(Temporal.Duration.from(given))).toMatchObject(given)),
    )
  })

  it('writes the values of another realm in the same bytes', () => {
    const foreign: unknown = runInNewContext(`[Temporal.Instant.from('${String(instant)}'), Float16Array.of(1)]`)

    expect(serializer.encode(foreign)).toEqual(serializer.encode([instant, Float16Array.of(1)]))
  })

  it('refuses a subclass, whose fields would be lost', () => {
    class Deadline extends Temporal.Instant {}

    expect(() => serializer.encode(new Deadline(0n))).toThrow('class Deadline is not registered')
  })

  it.each([
    ['unregistered', serializer],
    ['registered', new Serializer().register(SuppressedError)],
  ])('keeps both errors of a SuppressedError that is %s', (_, one) => {
    const copy = one.copy(new SuppressedError(new Error('cannot close'), new RangeError('invalid address'), 'both'))

    expect(copy).toBeInstanceOf(SuppressedError)
    expect(copy).toMatchObject({
      message: 'both',
      error: new Error('cannot close'),
      suppressed: new RangeError('invalid address'),
    })
    expect(Object.keys(copy)).toEqual([])
  })

  it.each([Temporal.Instant, Float16Array])('says that $name needs no registration', (type) => {
    expect(() => new Serializer().register(type as never)).toThrow('is built in')
  })

  it("prefers an application's own encoding, which stored keys may have", () => {
    const own = new Serializer().register(Temporal.Instant, instantAsText, 7)

    expect(own.encode(instant)).toEqual(own.atRevision(() => 1).encode(instant))
    expect(own.copy(instant).equals(instant)).toBe(true)
  })
})

describe('a serializer at revision 1', () => {
  const first = new Serializer().atRevision(() => 1)

  it.each([instant, Float16Array.of(1), new SuppressedError(1, 2)])('refuses %s, and says from when it works', (value) => {
    const hint = expect.objectContaining({ stack: expect.stringContaining('once the cluster has switched to revision 2') })

    expect(() => first.encode([value])).toThrow(hint)
    expect(() => first.writeObject(value)).toThrow(hint)
    expect(() => first.writeOperation(value, HeapBuffer.allocate())).toThrow(hint)
  })

  it('leniently writes what JSON would', () => {
    const bytes = first.encodeLenient({ instant, vector: Float16Array.of(1.5) })

    expect(first.readObject(bytes)).toEqual({ instant: String(instant), vector: { 0: 1.5 } })
  })

  it('reads a later type in a value, but not in an operation', () => {
    const bytes = new Serializer().encode(instant)

    expect(first.readObject(bytes)).toBeInstanceOf(Temporal.Instant)
    expect(() => first.readOperation(bytes, 0, bytes.length)).toThrow('the id 150 is not a known built-in type')
  })

  it('follows the cluster, and does not limit the serializer that it came from', () => {
    const original = new Serializer()
    let revision = 1
    const view = original.atRevision(() => revision)

    expect(() => view.encode(instant)).toThrow('not registered')
    expect(original.copy(instant)).toBeInstanceOf(Temporal.Instant)

    revision = 2
    expect(view.copy(instant)).toBeInstanceOf(Temporal.Instant)
  })

  it('has the methods of a subclass, and the classes that are registered later', () => {
    class Point {
      x = 1
    }
    class Boxing extends Serializer {
      override encode(value: unknown): Uint8Array {
        return super.encode([value])
      }
    }
    const original = new Boxing()
    const view = original.atRevision(() => 1)

    original.register(Point, 1)

    expect(view.readObject(view.encode(new Point()))).toStrictEqual([new Point()])
  })
})
