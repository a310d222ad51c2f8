import { ResultTooLargeError } from '@copycat/protocol'

/** Maximum items in one response, and maximum total bytes of their data. */
const maxItems = 20_000
const maxBytes = 16 * 1024 * 1024

/**
 * Lists the holders or members of a resource.
 * @throws {ResultTooLargeError} as soon as a limit is exceeded.
 */
export function limitedList<T extends { readonly data: string }>(items: Iterable<T>): T[] {
  const list: T[] = []
  let bytes = 0
  for (const item of items) {
    bytes += item.data.length
    list.push(item)
    if (list.length > maxItems || bytes > maxBytes)
      throw new ResultTooLargeError(`a response can list at most ${maxItems} items totaling ${maxBytes} bytes`, {
        outcome: 'not-applied',
      })
  }
  return list
}
