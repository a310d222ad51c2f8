import { TooLargeError } from '@copycat/protocol'

/**
 * The most characters in the key of a row or timer. Keys often come from clients, and take no steps. Without a limit, a
 * handler that builds many keys from one long input could exhaust the leader's memory before its outcome is measured.
 */
const maxKeyLength = 2_048

/** Rejects long keys, and those that are not well-formed: the log has keys as UTF-8, which cannot hold half a surrogate pair. */
export function checkedKey(key: unknown): string {
  if (typeof key !== 'string') throw new TypeError(`a key must be a well-formed string, but is ${typeof key}`)
  if (key.length > maxKeyLength)
    throw new TooLargeError(`a key may have at most ${maxKeyLength} characters, but has ${key.length}`)
  if (/\p{Surrogate}/u.test(key)) throw new TypeError('a key must be a well-formed string, but is not well-formed')

  return key
}
