import { opaqueBytes, opaqueText } from '@copycat/kit'
import { ApplicationError } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'

/** Knows no classes, so that every member reads a value in the same way, whatever the application has registered. */
const plain = /* @__PURE__ */ new Serializer({ resolvers: [] })

/** The size of a float 64, which is how integers beyond 32 bits are serialized. Longer values are never decoded. */
// Decides replicated state.
const maxNumberBytes = 9

/**
 * Adds to a stored value, which is 0 if it is missing.
 * @returns the sum, and the bytes that a client would write for it, so that `compareAndSet` and `hasValue` recognize it.
 * @throws {ApplicationError} with the outcome `not-applied`, unless the value and the sum are safe integers.
 */
export function incremented(stored: string | undefined, by: number): { readonly sum: number; readonly value: string } {
  const present = stored === undefined ? 0 : integerOf(stored)
  if (present === undefined) throw refusal("the key's value is not a safe integer: store a whole number there, or use update()")

  const sum = present + by
  if (!Number.isSafeInteger(sum)) throw refusal(`the sum of ${present} and ${by} is not a safe integer`)
  return { sum, value: opaqueText(plain.encode(sum)) }
}

function integerOf(stored: string): number | undefined {
  if (stored.length > maxNumberBytes) return undefined

  try {
    const value = plain.readOperation(opaqueBytes(stored), 0, stored.length)
    return Number.isSafeInteger(value) ? (value as number) : undefined
  } catch {
    return undefined
  }
}

function refusal(reason: string): ApplicationError {
  return new ApplicationError(`cannot increment, because ${reason}`, { outcome: 'not-applied' })
}
