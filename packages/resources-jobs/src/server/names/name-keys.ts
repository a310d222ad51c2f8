// The keys of the tables in this folder contain `prefixOf(name)`, followed by a sort key that begins with a low character.

/** The `prefixOf(name)` with which a key begins. */
export function namePrefixIn(key: string): string {
  return key.slice(0, 2 + 128 * key.charCodeAt(0) + key.charCodeAt(1))
}

/** Sorts after all keys that continue `prefix` with a sort key, and before any other later key. */
export function pastPrefix(prefix: string): string {
  return `${prefix}\x7f`
}
