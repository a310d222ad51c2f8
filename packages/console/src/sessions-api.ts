import type { AdminClient } from '@copycat/client'
import type { SessionStatus } from '@copycat/protocol'
import type { Page, RequestQuery } from './request-query.ts'

const pageSize = 200

/** A page of the sessions, in the order of their ids. */
export async function listSessions(admin: AdminClient, parameters: RequestQuery): Promise<Page<SessionStatus>> {
  const found = await admin.sessions({ after: parameters.optionalNumber('after') ?? 0, limit: pageSize + 1 })

  const next = found.length > pageSize ? { after: String(found[pageSize - 1]!.id) } : undefined
  return { items: found.slice(0, pageSize), next }
}
