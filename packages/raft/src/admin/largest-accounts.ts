import type { MemoryAccount } from '@copycat/state-machine/runtime'
import type { Context } from '@copycat/utils'

/** Accounts that are examined in one turn of the event loop. */
const sliceLength = 20_000

type Size = Pick<MemoryAccount, 'path' | 'sizeBytes'>

interface SizeSelection {
  readonly prefix: string
  readonly after: Size | undefined
  readonly limit: number
}

/** Selects one page of the accounts, the largest first and those of equal size by path. It reads all of them, in slices. */
export async function largestAccounts(
  accounts: Iterable<Size>,
  { prefix, after, limit }: SizeSelection,
  context: Pick<Context, 'nextTurn'>,
): Promise<Size[]> {
  let largest: Size[] = []
  let smallestKept: Size | undefined
  let examined = 0

  for (const account of accounts) {
    const isWanted = account.path.startsWith(prefix) && (after === undefined || compareSizes(after, account) < 0)
    // Copy the size, because a measurement may change it between two slices.
    if (isWanted && (smallestKept === undefined || compareSizes(account, smallestKept) < 0))
      largest.push({ path: account.path, sizeBytes: account.sizeBytes })

    if (largest.length === 2 * limit) {
      largest = largest.sort(compareSizes).slice(0, limit)
      smallestKept = largest.at(-1)
    }

    examined += 1
    if (examined % sliceLength === 0) await new Promise<void>((resolve) => context.nextTurn(resolve))
  }

  return largest.sort(compareSizes).slice(0, limit)
}

function compareSizes(one: Size, other: Size): number {
  if (one.sizeBytes !== other.sizeBytes) return other.sizeBytes - one.sizeBytes
  return one.path < other.path ? -1 : Number(one.path > other.path)
}
