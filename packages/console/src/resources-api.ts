import type { AdminClient } from '@copycat/client'
import { type ResourceStatus, type ResourceUserStatus, UnknownOperationError } from '@copycat/protocol'
import { ifSupported } from '@copycat/protocol/internal'
import { CopycatError, TimeoutError } from '@copycat/utils'
import type { Page, RequestQuery } from './request-query.ts'
import { namesShownAs, shortName } from './printable.ts'

/** A resource, and a page of those who use it. */
export interface ResourceDetails {
  readonly status: ResourceStatus
  readonly users: Page<ResourceUserStatus>
  /** Whether `users` are only the few that the status names, without keys, because the member can't list them all. */
  readonly isSummary: boolean
  /** Present if there are more users, but members list no further. */
  readonly isCut?: true
}

const pageSize = 100

const shownEmptyKey = '""'

/** Members list the users of a resource up to this offset. */
const maxUserOffset = 10_000

/** A page of the resources, by path or, with `sort=size`, the largest first. */
export async function listResources(admin: AdminClient, parameters: RequestQuery): Promise<Page<ResourceStatus>> {
  const path = parameters.optionalText('after')
  const after = path === undefined ? undefined : { path, sizeBytes: parameters.optionalNumber('afterBytes') ?? 0 }

  const isBySize = parameters.text('sort') === 'size'
  const read = (prefix: string): Promise<readonly ResourceStatus[] | undefined> => {
    const options = { prefix, limit: pageSize + 1 }
    return isBySize ? ifSupported(admin.largestResources({ ...options, after })) : admin.resources({ ...options, after: path })
  }
  const found = await readResources(
    admin,
    () => firstFound(namesShownAs(parameters.text('prefix')), read),
    (resources) => resources?.length === 0,
  )
  if (found === undefined) throw new UnknownOperationError('the member cannot sort resources by size')

  const last = found.length > pageSize ? found[pageSize - 1] : undefined
  const next = last && { after: last.path, ...(isBySize && { afterBytes: String(last.sizeBytes ?? 0) }) }
  return { items: found.slice(0, pageSize), next }
}

/** Null: there is no resource at the path. */
export async function describeResource(admin: AdminClient, parameters: RequestQuery): Promise<ResourceDetails | null> {
  const path = parameters.text('path')
  const offset = parameters.optionalNumber('after') ?? 0

  const typed = parameters.optionalText('key')
  const keys = typed === undefined ? [undefined] : [...namesShownAs(typed), ...(typed === shownEmptyKey ? [''] : [])]
  const readUsers = (key: string | undefined): Promise<readonly ResourceUserStatus[] | undefined> =>
    ifSupported(admin.resourceUsers(path, { key, offset, limit: pageSize + 1 }))

  const [[status], users] = await readResources(
    admin,
    () => Promise.all([admin.resources({ prefix: path, limit: 1 }), firstFound(keys, readUsers)]),
    ([[first]]) => first?.path !== path,
  )
  if (status?.path !== path) return null
  if (users === undefined) return { status, users: { items: status.users ?? [], next: undefined }, isSummary: true }

  const items = users.slice(0, pageSize).map((user) => (user.key === undefined ? user : { ...user, key: shortName(user.key) }))
  const hasNext = users.length > pageSize && offset + pageSize <= maxUserOffset
  const next = hasNext ? { after: String(offset + pageSize) } : undefined
  return { status, users: { items, next }, isSummary: false, ...(users.length > pageSize && !hasNext && { isCut: true }) }
}

/** Reads with each name in turn, until something is found. Undefined: the member can't list it. */
async function firstFound<Name, T>(
  names: readonly Name[],
  read: (name: Name) => Promise<readonly T[] | undefined>,
): Promise<readonly T[] | undefined> {
  for (const name of names) {
    const found = await read(name)
    if (found?.length !== 0) return found
  }
  return []
}

/** A member without data may answer that there is nothing. So that answer counts only after a majority has confirmed a leader. */
async function readResources<T>(admin: AdminClient, read: () => Promise<T>, isNothing: (answer: T) => boolean): Promise<T> {
  try {
    const answer = await read()
    if (!isNothing(answer)) return answer

    await admin.confirmLeader()
    return await read()
  } catch (cause) {
    if (!CopycatError.is(cause, 'COPYCAT_TIMEOUT')) throw cause
    throw new TimeoutError('The resources are not known at the moment, because the cluster cannot answer.', { cause })
  }
}
