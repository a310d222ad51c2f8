import { shareState } from '@copycat/utils/internal'

interface RunningHandler {
  isInHandler: boolean
  pending: (() => void)[] | undefined
}

// A map cannot know which executor runs the handler that uses it, and the two may even come from different copies of this
// package. Handlers are synchronous, so there is only one at a time.
const running = /* @__PURE__ */ shareState<RunningHandler>('writeBacks', { isInHandler: false, pending: undefined })

/**
 * Runs a handler that may change the state. Afterwards, each `VersionedMap` stores the values that the handler has changed in
 * place, even if it threw.
 * @throws what the handler throws, or an error for a changed value that cannot be stored.
 */
export function withWriteBacks<Input, Result>(handler: (input: Input) => Result, input: Input): Result {
  if (running.isInHandler) return handler(input)

  running.isInHandler = true
  try {
    return handler(input)
  } finally {
    running.isInHandler = false
    if (running.pending !== undefined) writeBack(running.pending)
  }
}

/**
 * Calls `action` when the running handler ends.
 * @returns false, and never calls it, outside of {@link withWriteBacks}.
 */
export function afterHandler(action: () => void): boolean {
  if (running.isInHandler) {
    running.pending ??= []
    running.pending.push(action)
  }
  return running.isInHandler
}

function writeBack(actions: readonly (() => void)[]): void {
  running.pending = undefined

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
