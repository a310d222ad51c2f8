import { HeapBuffer } from '@copycat/buffer'
import { UnknownOperationError } from '@copycat/protocol'
import { describe, expect, it } from 'vitest'
import {
  bytesOfChanges,
  type Changes,
  cursorKey,
  decodeState,
  encodeOutcome,
  encodeState,
  encodeTimer,
  encodeValue,
  type HandlerOutcome,
  maxTimerMillis,
  noChanges,
  readOutcome,
  readRestored,
  sessionKey,
  timerKey,
  versionKey,
} from '../src/index.ts'

const empty: HandlerOutcome = { ...noChanges, base: 3, stamp: 300, result: undefined, hasFailed: false }

const changes: Changes = {
  writes: new Map([
    ['größe', '\xff'.repeat(127)],
    ['empty', ''],
    ['deleted', null],
  ]),
  events: [['sold', '\0\x80']],
}

function encode(outcome: HandlerOutcome): Uint8Array {
  const out = HeapBuffer.allocate()
  encodeOutcome(outcome, out)
  return out.flip().readBytes(out.remaining)
}

describe('an outcome', () => {
  it.each([
    ['nothing', empty],
    ['changes and a result', { ...empty, ...changes, result: 'ok' }],
    ['an error', { ...empty, result: 'no', hasFailed: true }],
  ])('with %s is read back from the middle of an entry', (_, outcome) => {
    const bytes = Uint8Array.of(9, ...encode(outcome), 9)
    expect(readOutcome(bytes, 1, bytes.length - 1)).toEqual(outcome)
  })

  it('is rejected if it is cut off before its result', () => {
    const bytes = encode({ ...empty, ...changes })
    for (let end = 0; end < bytes.length; end++) expect(() => readOutcome(bytes, 0, end)).toThrow(RangeError)
  })

  it('grows by as many bytes as bytesOfChanges says', () => {
    expect(bytesOfChanges(changes)).toBe(encode({ ...empty, ...changes }).length - encode(empty).length)
  })
})

describe('a restore', () => {
  const timer = timerKey('remind', 'ada')
  const read = (key: string, value: string | null): Changes => {
    const bytes = encode({ ...empty, ...changes, writes: new Map([[key, value]]) })
    return readRestored(bytes, 0, bytes.length)
  }

  it.each([
    ['a field', 'sold', encodeValue(1)],
    ['a timer', timer, encodeTimer({ millis: 5 })],
    ['a cursor', cursorKey, encodeValue('a')],
    ['a version', versionKey, encodeValue(1)],
  ])('may write %s, but publishes no events', (_, key, value) => {
    expect(read(key, value)).toEqual({ writes: new Map([[key, value]]), events: [] })
  })

  it.each([
    ['a deletion', 'sold', null],
    ['a session', sessionKey(1), ''],
    ['version 0', versionKey, encodeValue(0)],
    ['a version that is no integer', versionKey, encodeValue('2')],
    ['a malformed timer', timer, encodeValue(5)],
    ['a timer with an owner', timer, encodeTimer({ millis: 5, owner: 1 })],
    ['a timer that is too far away', timer, encodeTimer({ millis: maxTimerMillis })],
  ])('is rejected if it contains %s', (_, key, value) => {
    expect(() => read(key, value)).toThrow(UnknownOperationError)
  })
})

describe('a stored row', () => {
  it('keeps a null prototype', () => {
    const row = decodeState(encodeState(Object.assign(Object.create(null), { a: 1 }), () => 'row'))

    expect(row).toEqual({ a: 1 })
    expect(Object.getPrototypeOf(row)).toBeNull()
  })

  it('is refused with the path of the part that cannot be stored', () => {
    expect(() => encodeState({ price: () => 1 }, () => 'row')).toThrow('row.price cannot be stored')
  })
})
