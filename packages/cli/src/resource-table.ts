import type { MemoryStatus, ResourceStatus, ResourceUserStatus } from '@copycat/protocol'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { bytesText, timeText } from './quantities.ts'
import { table } from './table.ts'

/** Maximum holders or workers named in one row of the resource table. */
const maxNamed = 3

const overQuota = 'OVER QUOTA'

/** Resources for display: how many entries, holders or waiters each has, and who holds it. */
export function resourceTable(resources: readonly ResourceStatus[], columns?: number): string {
  const rows = resources.map((resource) => [resource.path, resource.type, sizeText(resource), stateText(resource)])
  return table(['PATH', 'TYPE', 'MEMORY', 'STATE'], rows, columns)
}

/** Like {@link resourceTable}, for the resources in a backup. There is no memory column, because nothing was measured. */
export function storedResourceTable(resources: readonly ResourceStatus[], columns?: number): string {
  const rows = resources.map((resource) => [resource.path, resource.type, stateText(resource)])
  return table(['PATH', 'TYPE', 'STATE'], rows, columns)
}

/** How much of the quota the state takes, and a page of its largest resources. */
export function memoryText({ usedBytes, quotaBytes, isOverQuota, resources }: MemoryStatus, columns?: number): string {
  const percent = (bytes: number): number => Math.round((100 * bytes) / quotaBytes)
  const alarm = isOverQuota ? ' All resources are over quota.' : ''
  const total = `The state uses ${bytesText(usedBytes)} of ${bytesText(quotaBytes)} (${percent(usedBytes)} %).${alarm}\n`
  if (resources.length === 0) return total

  const rows = resources.map((resource) => [
    resource.path === '' ? '(table of resources)' : resource.path,
    resource.sizeBytes === 0 ? '' : sizeText(resource),
    percent(resource.sizeBytes),
    resource.isOverQuota ? overQuota : '',
  ])
  return `${total}\n${table(['PATH', 'MEMORY', '%', 'STATE'], rows, columns)}`
}

/** Who holds something in a resource, waits or listens. `NAME` is self-reported, and `CLIENT` is authenticated. */
export function userTable(users: readonly ResourceUserStatus[], type: string): string {
  const hasKeys = users.some(({ key }) => key !== undefined)
  // Only members of 0.13.0 and later report permits, so their absence tells nothing unless another user has them.
  const hasPermits = users.some(({ permits }) => permits !== undefined)
  const permitsText = (permits: number): string | number => {
    if (type !== 'read-write-lock') return permits
    return permits === 1 ? 'read' : 'write'
  }

  const rows = users.map(({ key = '', role, place, permits = 1, since, session, origin }) => [
    ...(hasKeys ? [key] : []),
    place === undefined ? role : `${role} ${place}`,
    ...(hasPermits ? [permitsText(permits)] : []),
    since === undefined ? '' : timeText(since),
    session,
    ...(origin === undefined ? ['', '', '', ''] : [origin.name, origin.account, origin.address, timeText(origin.startedAt)]),
  ])
  const permitsHead = hasPermits ? [type === 'read-write-lock' ? 'MODE' : 'PERMITS'] : []
  return table(
    [...(hasKeys ? ['KEY'] : []), 'ROLE', ...permitsHead, 'SINCE', 'SESSION', 'NAME', 'CLIENT', 'FROM', 'STARTED'],
    rows,
  )
}

function sizeText({ sizeBytes }: Pick<ResourceStatus, 'sizeBytes'>): string {
  return sizeBytes === undefined ? '' : bytesText(sizeBytes)
}

/** Whether a job queue is paused. Undefined for other resources, and if the member is too old to say. */
export function isPausedQueue({ type, counts }: ResourceStatus): boolean | undefined {
  return type === DistributedJobQueue.type && 'paused' in counts ? counts['paused'] === 1 : undefined
}

function stateText(resource: ResourceStatus): string {
  const { counts, users = [], isOverQuota } = resource
  const isPaused = isPausedQueue(resource)
  const state = Object.entries(counts)
    .filter(([what]) => what !== 'paused' || isPaused === undefined)
    .map(([what, count]) => `${what} ${count}`)

  const named = (role: ResourceUserStatus['role'], verb: string): string[] => {
    const names = users.filter((user) => user.role === role).map(nameOf)
    if (names.length === 0) return []

    const more = names.length > maxNamed ? ', ...' : ''
    return [`${verb} by ${names.slice(0, maxNamed).join(', ')}${more}`]
  }

  // The marks come first, because a narrow terminal cuts off the end of the cell.
  const marks = [...(isOverQuota ? [overQuota] : []), ...(isPaused ? ['PAUSED'] : [])]
  return [...marks, ...state, ...named('holder', 'held'), ...named('worker', 'taken')].join(', ')
}

function nameOf({ session, origin }: ResourceUserStatus): string {
  return origin === undefined || origin.name === '' ? `session ${session}` : JSON.stringify(origin.name)
}
