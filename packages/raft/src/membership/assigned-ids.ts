import type { Member } from '@copycat/protocol'
import type { Configuration } from '@copycat/raft-types'
import type { Address } from '@copycat/transport'
import type { MemberId } from '@copycat/utils'
import { isSameAddress } from '@copycat/protocol/internal'

/** The most assignments that a configuration remembers. The newest has the highest id, so forgetting the others frees none. */
const maxAssignedIds = 16

/**
 * Chooses the id of an empty machine that wants to join at `address`. It inherits the id of a member at that address, and so
 * replaces it. A machine that asks again, perhaps after a crash, gets the same id as before. Any other gets one above all ids
 * that were ever used.
 * @param members the members at their present addresses. After a move, the configuration has the old one for a moment.
 * @returns the id, and the assignments that must be committed before the machine may use it.
 */
export function assignId(
  { servers, removedIds = [], settings: { assignedIds = [] } }: Configuration,
  members: readonly Member[],
  { host, port }: Address,
): { readonly id: MemberId; readonly assignedIds: readonly Member[] } {
  const used = [...servers.map(({ id }) => id), ...removedIds]
  const pending = assignedIds.filter(({ id }) => !used.includes(id))

  const known = [...members, ...pending].find((each) => isSameAddress(each, { host, port }))
  if (known !== undefined) return { id: known.id, assignedIds: pending }

  const id = Math.max(...used, ...pending.map((each) => each.id)) + 1
  return { id, assignedIds: [...pending, { id, host, port }].slice(-maxAssignedIds) }
}
