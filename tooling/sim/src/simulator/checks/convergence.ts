import type { Server } from '@copycat/raft-types'
import type { ServerView } from './server-view.ts'

/** The highest index that one of these servers knows to be committed. */
export function highestCommit(views: readonly ServerView[]): number {
  return Math.max(...views.map(({ core }) => core?.commitIndex ?? -1))
}

/**
 * Checks `convergence` for servers with intact disks: all have applied the entries up to `commit`, and none
 * is left waiting for its vote unless it would be the second of two voters.
 * @returns a description of the violation, or undefined.
 */
export function notConverged(views: readonly ServerView[], commit: number): string | undefined {
  for (const { server, core, applied } of views) {
    if (core === undefined || server.server === undefined)
      return `member ${server.id} is not running again, although its disk is intact`
    if (core.commitIndex < commit || applied < commit)
      return `member ${server.id} has applied ${applied} and committed ${core.commitIndex}, but others have committed ${commit}`
  }

  const { servers = [] } = views.find(({ core }) => core?.role === 'leader')?.core?.configuration ?? {}
  const isUp = ({ incarnation }: Server): boolean => views.some(({ core }) => core?.incarnation === incarnation)
  const waiting = servers.filter((server) => server.isPromotionDeferred === true && isUp(server))
  if (waiting.length === 0 || waiting.length + servers.filter(({ role }) => role === 'voter').length === 2) return undefined

  return `member ${waiting[0]!.id} is still waiting for its promotion, although it would not be the second voter`
}
