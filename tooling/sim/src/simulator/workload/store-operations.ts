import { readVarint, varintLength } from '@copycat/buffer'
import { latin1FromBytes } from '@copycat/buffer/internal'
import { Command, type OperationCodec, Query, ScheduledCommand } from '@copycat/protocol'

/**
 * The operations of the simulator's test store. The first letter of a key says which kind of object it names, such as a counter.
 */
const actions = [
  'put',
  'get',
  'cas',
  'putFor',
  'add',
  'sum',
  'insert',
  'remove',
  'has',
  'push',
  'pop',
  'lock',
  'unlock',
  'subscribe',
  'unsubscribe',
  'told',
  'fail',
] as const

/** One of the {@link actions}. */
export type StoreAction = (typeof actions)[number]

/** The input of an operation. The meaning of `value` and `expected` depends on the action. */
export interface StoreInput {
  readonly action: StoreAction
  readonly key: string
  readonly value: number
  readonly expected: number
}

/** The result of an operation: one or two small numbers. `null` replaces `undefined`. */
export type StoreOutput = number | null | readonly [number | null, number]

/**
 * An event: its number within the session, from 1 on; the index of its entry; and a text that says what has happened. The text is
 * only for messages, clients check the numbers.
 */
export type StoreEvent = readonly [number: number, index: number, what: string]

/** A command. `id` is unique in the run, and `order` counts the commands of the session. */
export class Change extends Command<StoreOutput> implements StoreInput {
  static readonly operation: string = 'change'
  static readonly codec: OperationCodec<Change, StoreOutput> = codecOf(
    ({ id, order }) => [id, order],
    (input, next) => new Change(input, next(), next()),
  )
  readonly action: StoreAction
  readonly key: string
  readonly value: number
  readonly expected: number
  readonly id: number
  readonly order: number

  constructor(input: StoreInput, id: number, order: number) {
    super()
    this.action = input.action
    this.key = input.key
    this.value = input.value
    this.expected = input.expected
    this.id = id
    this.order = order
  }
}

/** A command that only removes data, so the cluster accepts it even when its disks are too full for other commands. */
export class Free extends Change {
  static override readonly operation = 'free'
  static readonly allowedOverQuota = true
  static override readonly codec: OperationCodec<Free, StoreOutput> = codecOf(
    ({ id, order }) => [id, order],
    (input, next) => new Free(input, next(), next()),
  )
}

/** A read-only operation of the test store. */
export class Look extends Query<StoreOutput> implements StoreInput {
  static readonly operation = 'look'
  static readonly codec: OperationCodec<Look, StoreOutput> = codecOf(
    () => [],
    (input) => new Look(input),
  )
  readonly action: StoreAction
  readonly key: string
  readonly value: number
  readonly expected: number

  constructor(input: StoreInput) {
    super()
    this.action = input.action
    this.key = input.key
    this.value = input.value
    this.expected = input.expected
  }
}

/** Submitted by a timer of the state machine: removes the value of a key that was set for a limited time. */
export class Expire extends ScheduledCommand {
  static readonly operation = 'expire'
  readonly key: string
  readonly version: number

  constructor(key: string, version: number) {
    super()
    this.key = key
    this.version = version
  }
}

/** Interns decoded key strings. The same few keys occur again and again, and a reused string is also found faster in a `Map`. */
class KeyTexts {
  private readonly known: string[] = new Array<string>(1_024).fill('')

  text(bytes: Uint8Array, start: number, end: number): string {
    let hash = 0
    for (let at = start; at < end; at++) hash = (Math.imul(hash, 31) + bytes[at]!) | 0
    const place = hash & 1_023
    const known = this.known[place]!
    if (isText(known, bytes, start, end)) return known

    return (this.known[place] = latin1FromBytes(bytes, start, end))
  }
}

function isText(text: string, bytes: Uint8Array, start: number, end: number): boolean {
  if (text.length !== end - start) return false
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) !== bytes[start + at]) return false
  return true
}

const keys = new KeyTexts()

/**
 * Format: u8 action, u8 length of the key, the key, then varints: value, expected, and the remaining fields. The code is written
 * by hand for speed, because each operation is read on every server and once more by the replay check.
 */
function codecOf<O extends StoreInput>(
  rest: (operation: O) => readonly number[],
  make: (input: StoreInput, next: () => number) => O,
): OperationCodec<O, StoreOutput> {
  return {
    write: (operation, out) => {
      const { action, key, value, expected } = operation
      out.writeUint8(actions.indexOf(action)).writeUint8(key.length)
      for (let at = 0; at < key.length; at++) out.writeUint8(key.charCodeAt(at))
      out.writeVarint(value).writeVarint(expected)
      for (const each of rest(operation)) out.writeVarint(each)
    },
    read: (bytes, start, end) => {
      const keyEnd = start + 2 + bytes[start + 1]!
      let at = keyEnd
      const next = (): number => {
        const value = readVarint(bytes, at, end)
        if (value === undefined) throw new RangeError('an operation of the store is incomplete')

        at += varintLength(value)
        return value
      }

      return make(
        { action: actions[bytes[start]!]!, key: keys.text(bytes, start + 2, keyEnd), value: next(), expected: next() },
        next,
      )
    },
    encodeResult: (result) => (Array.isArray(result) ? `[${String(result[0])},${String(result[1])}]` : String(result)),
    decodeResult: (bytes) => (bytes === undefined ? null : (JSON.parse(latin1FromBytes(bytes)) as StoreOutput)),
  }
}
