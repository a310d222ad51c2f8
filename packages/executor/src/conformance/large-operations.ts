import type { Operation, OperationType } from '@copycat/protocol'
import type { Serializer } from '@copycat/serializer'
import type { SeededRandom } from '@copycat/utils/testing'
import { operationBytes } from '../executor-snapshot.ts'

/** The lengths to which a text or a byte array may be extended. The longest one that the operation accepts is used. */
const valueLengths = [150_000, 60_000, 4_000, 1_000, 500]

/** The lengths to which a list may be extended by repeating its items. */
const listLengths = [500, 50]

/** An enlarged operation stays well below the default size limit of a log entry. */
const maxOperationBytes = 4 * 1024 * 1024

/** The field names and list indexes that lead from an operation to one of its parts. */
type Path = readonly string[]

type Value = string | Uint8Array

/** Turns the small operations that a test supplies into the large ones that a hostile or careless client could send. */
export class LargeOperations {
  private readonly serializer: Serializer
  /** The longest accepted length of each value, by operation name and path. 0: none of `valueLengths` is accepted. */
  private readonly maxLengths = new Map<string, number>()

  constructor(serializer: Serializer) {
    this.serializer = serializer
  }

  /** Extends some of an operation's values. Equal values are extended equally, so long keys and ids still match each other. */
  withLargeValues(operation: Operation<unknown>, random: SeededRandom): Operation<unknown> {
    let enlarged = operation
    for (const [path, part] of partsOf(operation, [])) {
      if (Array.isArray(part)) continue

      const length = this.findMaxLength(operation, path, part)
      // Names and ids tend to have the tighter limits. Most of them stay short, so that later operations find the large values.
      if (length > 0 && random.chance(length >= valueLengths[1]! ? 0.5 : 0.15))
        enlarged = this.accepted(replaced(enlarged, path, extended(part, length))) ?? enlarged
    }

    return enlarged
  }

  /** Repeats the items of one of an operation's lists, so that it mentions the same keys or ids hundreds of times. */
  withLongList(operation: Operation<unknown>, random: SeededRandom): Operation<unknown> {
    const lists = [...partsOf(operation, [])].filter(([, part]) => Array.isArray(part) && part.length > 0)
    if (lists.length === 0) return operation

    const [path, items] = random.pick(lists) as [Path, unknown[]]
    const bytesPerItem = operationBytes(operation, this.serializer).length / items.length
    for (const length of listLengths.filter((each) => each * bytesPerItem <= maxOperationBytes)) {
      const list = Array.from({ length }, (_, index) => items[index % items.length])
      const enlarged = this.accepted(replaced(operation, path, list))
      if (enlarged !== undefined) return enlarged
    }

    return operation
  }

  private findMaxLength(operation: Operation<unknown>, path: Path, value: Value): number {
    const key = [typeOf(operation).operation, ...path].join()
    let length = this.maxLengths.get(key)
    if (length === undefined) {
      length = valueLengths.find((each) => this.accepted(replaced(operation, path, extended(value, each))) !== undefined) ?? 0
      this.maxLengths.set(key, length)
    }

    return length
  }

  /** @returns the operation, or undefined if its codec rejects it. */
  private accepted(operation: Operation<unknown>): Operation<unknown> | undefined {
    try {
      const bytes = operationBytes(operation, this.serializer)
      // The fields follow the operation's name and the byte that holds its length.
      typeOf(operation).codec?.read(bytes, 1 + bytes[0]!, bytes.length)
      return bytes.length <= maxOperationBytes ? operation : undefined
    } catch {
      return undefined
    }
  }
}

function typeOf(operation: Operation<unknown>): OperationType<Operation<unknown>> {
  return operation.constructor as unknown as OperationType<Operation<unknown>>
}

/** All texts, byte arrays and lists in a value. */
function* partsOf(value: unknown, path: Path): Generator<[Path, Value | unknown[]], void, undefined> {
  if (typeof value === 'string' || value instanceof Uint8Array) return yield [path, value]
  if (Array.isArray(value)) yield [path, value]
  if (typeof value !== 'object' || value === null) return
  for (const [name, part] of Object.entries(value)) yield* partsOf(part, [...path, name])
}

/** Copies a value, with `part` at the end of `path`. */
function replaced<T>(value: T, [name, ...rest]: Path, part: unknown): T {
  if (name === undefined) return part as T
  const copy: unknown = Array.isArray(value) ? [] : Object.create(Object.getPrototypeOf(value) as object | null)
  return Object.assign(copy as T & object, value, { [name]: replaced((value as Record<string, unknown>)[name], rest, part) })
}

/**
 * Pads a value with the most expensive content. JSON escapes a control character to six characters. The final character makes V8
 * store the whole text with two bytes per character, which a search only finds out at the very end.
 */
function extended(value: Value, length: number): Value {
  if (typeof value === 'string') return `${value.padEnd(length - 1, '\x01')}\u0101`

  const bytes = new Uint8Array(Math.max(length, value.length)).fill(1)
  bytes.set(value)
  return bytes
}
