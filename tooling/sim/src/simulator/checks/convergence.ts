import type { ServerView } from './server-view.ts'

/** The highest index that one of these servers knows to be committed. */
export function highestCommit(views: readonly ServerView[]): number {
  return Math.max(...views.map(({ core }) => core?.commitIndex ?? -1))
}

/**
 * Checks liveness property V3 for servers with intact disks: all have applied the entries up to `commit`.
 * @returns a description of the violation, or undefined.
 */
export function notConverged(views: readonly ServerView[], commit: number): string | undefined {
  for (const { server, core, applied } of views) {
    if (core === undefined || server.server === undefined)
      return `member ${server.id} is not running again, although its disk is intact`
    if (core.commitIndex < commit || applied < commit)
      return `member ${server.id} has applied ${applied} and committed ${core.commitIndex}, but others have committed ${commit}`
  }
  return undefined
}
