import { ConfigurationError } from '@copycat/utils'

/** Members compare, hash and publish a key much more often than a value. */
const maxKeyBytes = 128 * 1024

/**
 * Checks an encoded key that is about to be stored or subscribed to. Calls that only read or delete should skip this, so that
 * every stored key stays within reach.
 * @returns the key.
 * @throws {ConfigurationError} if it has more than 128 KiB.
 * @experimental
 */
export function checkKeyLength<Key extends string | Uint8Array>(key: Key): Key {
  if (key.length <= maxKeyBytes) return key

  const message = `this key is ${key.length} bytes long, but the limit is ${maxKeyBytes}: use a hash of it as the key`
  throw new ConfigurationError('key', key.length, `must be at most ${maxKeyBytes} bytes long`, message)
}
