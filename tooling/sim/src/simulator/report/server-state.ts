import type { ServerView } from '../checks/server-view.ts'
import type { SimServer } from '../cluster/sim-server.ts'

/** Describes the state of a server in one line of a report. */
export function serverState({ id, process, server }: SimServer, { core, applied }: ServerView, isCorrupt: boolean): string {
  const corruption = isCorrupt ? ', corrupt' : ''
  if (!process.isUp) return `member ${id} is down${corruption}`
  if (core === undefined) return `member ${id} is ${server?.state ?? 'starting'}${corruption}`

  const { role, currentTerm, leader = 'unknown', lastIndex, commitIndex } = core
  const log = `log to ${lastIndex}, committed ${commitIndex}, applied ${applied}`
  return `member ${id} is ${role} in term ${currentTerm}, leader ${leader}, ${log}${corruption}`
}
