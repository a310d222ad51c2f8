import type { ClientAccounts, QuotaKind, ReplicatedState } from '@copycat/replicated-state'
import type { Alarm } from '../interfaces/alarm.ts'

/** A client's byte quota raises an alarm when this fraction is used, because a single session can never use more than that. */
const usedPart = 0.5

/** The text of the alarm for each kind of quota: what the client has too much of, and the consequence. */
const consequences: Readonly<Record<QuotaKind, string>> = {
  sessions: 'sessions, and cannot open more beyond',
  results: 'bytes of unacknowledged results, and its commands are rejected beyond',
  events: 'bytes of unacknowledged events, and loses the oldest beyond',
}

/** Returns alarms if the cluster has reached `maxSessions`, and for clients that have used up a quota. */
export function sessionAlarms({ limits, sessions }: ReplicatedState): Alarm[] {
  const alarms = (Object.keys(consequences) as QuotaKind[]).flatMap((kept) => clientAlarms(sessions.accounts, kept))
  if (sessions.size < limits.maxSessions) return alarms

  const message =
    `the cluster has ${sessions.size} sessions, which is the maxSessions limit: `
    + 'close some clients, or raise the limit with cluster.setLimits'
  return [{ code: 'COPYCAT_QUOTA', key: 'sessions of the cluster', message }, ...alarms]
}

/** Returns an alarm for the first client that has used up this kind of quota, if any. */
function clientAlarms(accounts: ClientAccounts, kept: QuotaKind): Alarm[] {
  for (const name of accounts.names) {
    const account = accounts.of(name)
    const quota = accounts.fairShare(account, kept)
    const part = kept === 'sessions' ? 1 : usedPart
    if (account[kept] === 0 || account[kept] < part * quota) continue

    const message =
      `client '${name}' has ${account[kept]} ${consequences[kept]} its quota: `
      + 'check that client, end sessions with cluster.endSession, or raise its quota with cluster.setClientLimits'
    return [{ code: 'COPYCAT_QUOTA', key: `${kept} of a client`, message }]
  }
  return []
}
