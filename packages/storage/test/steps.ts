import type { Log } from '../src/log/log.ts'
import type { MemberStorage } from '../src/member/member-storage.ts'

export const clusterId = '0123456789abcdef0123456789abcdef'

/** Records the member as the only initial member of its cluster, which it needs before it can open its log. */
export async function bootstrapAlone(member: MemberStorage): Promise<void> {
  const { memberId, incarnation } = member.identity
  await member.storeBootstrap({ clusterId, members: [{ id: memberId, incarnation }] })
}

/** Resolves when everything that was appended is durable. */
export function sync(log: Log): Promise<void> {
  return new Promise((resolve, reject) => {
    log.sync((error) => (error === undefined ? resolve() : reject(error)))
  })
}
