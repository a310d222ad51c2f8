import type { Commit } from '@copycat/state-machine'

/** What the handler of a defined operation receives, as in `put(commit: CommitOf<typeof Put>)`. */
export type CommitOf<Type extends { readonly prototype: unknown }> = Commit<Type['prototype']>
