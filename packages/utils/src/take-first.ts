/** Like `shift`, for a queue that is empty most of the time. V8 frees the memory of an array that `shift` has emptied. */
export function takeFirst<T>(queue: T[]): T | undefined {
  return queue.length === 1 ? queue.pop() : queue.shift()
}
