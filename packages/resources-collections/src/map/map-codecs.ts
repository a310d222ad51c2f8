import { varintLength } from '@copycat/buffer'
import { OpaqueReader, OpaqueWriter } from '@copycat/kit'
import { type EncodedResult, ResultTooLargeError } from '@copycat/protocol'

/**
 * Largest encoded list of values that fits into an answer. It must be the same on all members, because it decides whether
 * commands succeed.
 */
// Decides replicated state.
const maxOptionalsBytes = 16 * 1024 * 1024 - 64 * 1024 - 5

/**
 * Size of the values as {@link encodeOptionals} writes them. A command calls this before it changes anything.
 * @throws {ResultTooLargeError} with the outcome `not-applied`.
 */
export function optionalsLength(values: readonly (string | undefined)[]): number {
  let length = 0
  for (const value of values) length += value === undefined ? 1 : varintLength(value.length + 1) + value.length

  checkOptionalsLength(length)
  return length
}

/** @throws {ResultTooLargeError} with the outcome `not-applied`, if a list of so many bytes doesn't fit into a response. */
export function checkOptionalsLength(length: number): void {
  if (length <= maxOptionalsBytes) return

  throw new ResultTooLargeError(`a result of ${length} bytes is too large: a response can hold at most ${maxOptionalsBytes}`, {
    outcome: 'not-applied',
  })
}

/**
 * Encodes a list of values that may be missing: varint 0 for a missing one, else the length plus one and the bytes.
 * @throws {ResultTooLargeError} before it allocates memory for the list.
 */
export function encodeOptionals(values: readonly (string | undefined)[]): EncodedResult {
  const out = new OpaqueWriter(optionalsLength(values))
  for (const value of values) {
    if (value === undefined) out.varint(0)
    else out.varint(value.length + 1).raw(value)
  }
  return out.bytes
}

/**
 * Decodes what {@link encodeOptionals} wrote.
 * @param decode receives a view of each value.
 */
export function decodeOptionals<T>(bytes: Uint8Array, decode: (value: Uint8Array) => T): (T | undefined)[] {
  const input = new OpaqueReader(bytes, 0, bytes.length)
  const values: (T | undefined)[] = []
  while (!input.isAtEnd) {
    const size = input.varint()
    values.push(size === 0 ? undefined : decode(input.view(size - 1)))
  }
  return values
}
