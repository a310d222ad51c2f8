import {
  type Capabilities,
  capabilitiesAt,
  definitionPrefix,
  type TypeCapabilities,
  type UnavailableReasons,
} from '@copycat/state-machine/runtime'
import { notActiveYet } from '@copycat/state-machine/internal'
import type { MemberId } from '@copycat/utils'

/** What this server knows about the resource types, code revisions and operations that a member can run. */
export interface MemberCode {
  readonly id: MemberId
  /** The capabilities in its last hello. Undefined if it has sent none since this server started. */
  readonly code: Capabilities | undefined
  readonly isConnected: boolean
  /** Whether the member's code is too old to apply the log. It must be updated anyway, so it does not restrict the others. */
  readonly isOutdated: boolean
}

/** A code revision of a resource type that some member has announced, but that the cluster has not activated yet. */
export interface PendingRevision {
  readonly type: string
  readonly revision: number
  /** Whether all members have announced this code revision or a newer one. */
  readonly isAnnounced: boolean
  /** The members that block the activation of this code revision, as text. Empty if there are none. */
  readonly waitingFor: string
}

/** For each active resource type, the lowest newer code revision that some member has announced, if any. */
export function pendingRevisions(active: Capabilities, members: readonly MemberCode[]): PendingRevision[] {
  return [...active].flatMap(([type, present]) => {
    const revisionOf = ({ code }: MemberCode): number => code?.get(type)?.revision ?? 0
    const newer = members.map(revisionOf).filter((revision) => revision > present.revision)
    if (newer.length === 0) return []

    const revision = Math.min(...newer)
    const waitingFor = members.flatMap((member) => {
      if (member.code !== undefined && revisionOf(member) < revision)
        return [`member ${member.id}, which is running an older release`]
      return member.code !== undefined && member.isConnected ? [] : [`member ${member.id}, which is not connected`]
    })

    return [{ type, revision, isAnnounced: newer.length === members.length, waitingFor: waitingFor.join(', and for ') }]
  })
}

/**
 * The capabilities that the leader should activate: the operations that all members have. A member without a hello is assumed to
 * have the active ones. Such a member does not block a new resource type, because it may be down permanently. Code revisions
 * never decrease, and types are never removed.
 * @param revisionChanges the code revisions to upgrade to.
 * @returns `active` itself if nothing changes.
 */
export function nextActive(
  active: Capabilities,
  members: readonly MemberCode[],
  revisionChanges: readonly PendingRevision[],
): Capabilities {
  const counted = members.filter(({ isOutdated }) => !isOutdated)
  const heard = counted.flatMap(({ code }) => (code === undefined ? [] : [code]))

  const changes = typesOf(counted).flatMap((type): [string, TypeCapabilities][] => {
    const present = active.get(type)
    const codes = heard.flatMap((code) => code.get(type) ?? [])
    if (present === undefined && codes.length < heard.length) return []

    // A new resource type has no state yet, so it starts at the newest code revision that all members have.
    const decided = revisionChanges.find((each) => each.type === type) ?? present
    const revision = decided?.revision ?? Math.min(...codes.map((code) => code.revision))

    if (present !== undefined && heard.length < counted.length) codes.push(present)
    const usable = codes.map((code) => capabilitiesAt(revision, code).operations)
    const common = [...usable[0]!].filter(([name]) => usable.every((operations) => operations.has(name)))

    const isSame =
      revision === present?.revision
      && common.length === present.operations.size
      && common.every(([name]) => present.operations.has(name))
    return isSame ? [] : [[type, { revision, operations: new Map(common) }]]
  })

  return changes.length === 0 ? active : new Map([...active, ...changes])
}

/** For each resource type or operation that some member has but the cluster cannot use yet: the reason, as text. */
export function findUnavailableReasons(active: Capabilities, members: readonly MemberCode[]): UnavailableReasons {
  const counted = members.filter(({ isOutdated }) => !isOutdated)
  const unavailableReasons = new Map<string, string>()

  for (const type of typesOf(counted)) {
    const present = active.get(type)
    const without = counted.filter(({ code }) => code?.has(type) === false)
    if (without.length > 0) unavailableReasons.set(type, `the type ${type} is not in the \`resources\` of ${namesOf(without)}`)
    else if (present === undefined) unavailableReasons.set(type, notActiveYet(type))
    if (present === undefined) continue

    const operations = new Map(counted.flatMap(({ code }) => [...(code?.get(type)?.operations ?? [])]))
    for (const [name, since] of operations) {
      const lacking = counted.filter(({ code = active }) => code.get(type)?.operations.has(name) === false)
      const reasons: string[] = []
      if (lacking.length > 0) reasons.push(`is not known to ${namesOf(lacking)}`)
      if (since > present.revision) reasons.push(`needs revision ${since}, but revision ${present.revision} is active`)

      if (reasons.length > 0)
        unavailableReasons.set(`${type} ${name}`, `operation '${name}' of ${type} ${reasons.join(', and ')}`)
    }
  }

  return unavailableReasons
}

/** Describes the resource types that some members lack. Types that the same members lack share one sentence. */
export function describeMissingTypes(members: readonly MemberCode[]): string[] {
  const counted = members.filter(({ isOutdated }) => !isOutdated)

  const typesByMembers = new Map<string, string[]>()
  for (const type of typesOf(counted)) {
    const names = namesOf(counted.filter(({ code }) => code?.has(type) === false))
    if (names !== '') typesByMembers.set(names, [...(typesByMembers.get(names) ?? []), type])
  }

  return Array.from(typesByMembers, ([names, types]) => {
    const subject = types.length === 1 ? `the type ${types[0]} is` : `the types ${types.join(', ')} are`
    return `${subject} not in the \`resources\` of ${names}, so no such resource can be created yet`
  })
}

/** The types that members must agree on. Definitions are not among them, because applying the log does not need them. */
function typesOf(members: readonly MemberCode[]): string[] {
  const types = new Set(members.flatMap(({ code }) => [...(code?.keys() ?? [])]))
  return [...types].filter((type) => !type.startsWith(definitionPrefix))
}

function namesOf(members: readonly MemberCode[]): string {
  return members.map(({ id }) => `member ${id}`).join(' and ')
}
