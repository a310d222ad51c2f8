/**
 * The message of whatever was thrown.
 * @experimental
 */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown)
}

/**
 * Whatever was thrown, as an `Error`.
 * @experimental
 */
export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown))
}

/**
 * `Error.isError`, which also knows the errors of other realms. In Safari, which lacks it, this is `instanceof Error`.
 * @experimental
 */
export function isError(thrown: unknown): thrown is Error {
  return globalThis.Error.isError?.(thrown) ?? thrown instanceof Error
}
