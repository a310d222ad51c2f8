// A map cannot know which executor runs the handler that uses it. Handlers are synchronous, so there is only one at a time.
let isInHandler = false
let pending: (() => void)[] | undefined

/**
 * Runs a handler that may change the state. Afterwards, each `VersionedMap` stores the values that the handler has changed in
 * place, even if it threw.
 * @throws what the handler throws, or an error for a changed value that cannot be stored.
 */
export function withWriteBacks<Input, Result>(handler: (input: Input) => Result, input: Input): Result {
  if (isInHandler) return handler(input)

  isInHandler = true
  try {
    return handler(input)
  } finally {
    isInHandler = false
    if (pending !== undefined) writeBack(pending)
  }
}

/**
 * Calls `action` when the running handler ends.
 * @returns false, and never calls it, outside of {@link withWriteBacks}.
 */
export function afterHandler(action: () => void): boolean {
  if (isInHandler) {
    pending ??= []
    pending.push(action)
  }
  return isInHandler
}

function writeBack(actions: readonly (() => void)[]): void {
  pending = undefined

  const errors: unknown[] = []
  for (const action of actions) {
    try {
      action()
    } catch (error) {
      errors.push(error)
    }
  }

  if (errors.length > 0) throw errors[0]
}
