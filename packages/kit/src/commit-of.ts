import type { Commit } from '@copycat/state-machine'

/**
 * What the handler of a defined operation receives, as in `put(commit: CommitOf<typeof SetValue>)`.
 * @experimental
 */
export type CommitOf<Type extends { readonly prototype: unknown }> = Commit<Type['prototype']>
