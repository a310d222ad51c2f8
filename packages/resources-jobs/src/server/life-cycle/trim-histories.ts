import type { CommitOf } from '@copycat/kit'
import { TrimHistories, trimInput } from '../../formats/trim-operations.ts'
import type { QueueState } from '../queue-state.ts'

/** Implements `TrimHistories`. A new request replaces one that is unfinished. */
export function trimHistories(state: QueueState, { operation, revision }: CommitOf<typeof TrimHistories>): void {
  const { executor, histories } = state
  const { maxBytes } = trimInput.accept(operation.input, revision)
  for (const timer of executor.scheduled()) if (timer.operation instanceof TrimHistories) timer.cancel()

  while (histories.bytes > maxBytes) {
    histories.dropOldest()
    if (!executor.consumeStep()) break
  }
  if (histories.bytes > maxBytes) executor.schedule(1, new TrimHistories({ maxBytes }))
}
