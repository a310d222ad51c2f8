import { type Part, readTransaction } from '@copycat/core/internal'

/**
 * The conditions and commands of the transaction at `start`.
 * @throws as {@link readTransaction}.
 */
export function partsOf(bytes: Uint8Array, start: number, end: number): Part[] {
  const { conditions, commands } = readTransaction(bytes, start, end)
  return [...conditions, ...commands]
}
