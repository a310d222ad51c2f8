import type { DistributedJobQueue } from '../distributed-job-queue.ts'
import { jobStates } from '../formats/job-records.ts'
import type { JobGroup, JobGroupPage } from '../job-types.ts'
import { visibleName } from './visible-name.ts'

/** The most bytes in the name of a group. */
const maxNameBytes = 1_024

/** Groups that are read at each place where a similar name may be. */
const neighbours = 100

const maxSuggestions = 3

/** Characters that may be wrong, missing or extra in a similar name. */
const maxTypos = 2

/** The group, if it has jobs or settings. */
export async function findGroup(queue: DistributedJobQueue, name: string): Promise<JobGroup | undefined> {
  const { groups } = await groupsFrom(queue, name, 2)
  return groups.find((group) => group.name === name)
}

export function hasJobs(group: JobGroup | undefined): boolean {
  return group !== undefined && jobStates.some((state) => group[state] > 0)
}

/** A page of groups that begins at a name. The queue only lists those after a name, so this passes one that sorts just before. */
export function groupsFrom(queue: DistributedJobQueue, name: string, limit: number): Promise<JobGroupPage> {
  const characters = Array.from(name)
  const last = characters.pop()?.codePointAt(0) ?? 0

  // Names are compared by UTF-16 code units, and must not contain half of a surrogate pair.
  const previous = { 0: '', 0xe000: '\u{10ffff}', 0x10000: '\ud7ff' }[last] ?? String.fromCodePoint(last - 1)
  const stem = characters.join('')
  const candidates = previous === '' ? [stem] : [`${stem}${previous}\uffff`, `${stem}${previous}`, stem]

  const after = candidates.find((each) => new TextEncoder().encode(each).length <= maxNameBytes) ?? name
  return queue.groups({ after: after === '' ? undefined : after, limit })
}

/** Says that a group has no jobs, and names the similar ones that do. */
export async function noJobsText(queue: DistributedJobQueue, name: string): Promise<string> {
  const quoted = (each: string): string => `'${visibleName(each)}'`
  const similar = await similarGroups(queue, name)
  const choices = similar.map(quoted).join(' or ')
  return `No group named ${quoted(name)} has jobs.${similar.length === 0 ? '' : ` Did you mean ${choices}?`}`
}

/** The groups with jobs that a person may have meant, the likeliest first. It reads only a few pages of groups. */
export async function similarGroups(queue: DistributedJobQueue, name: string): Promise<string[]> {
  const read = async (starts: readonly string[], limit: number): Promise<string[]> => {
    const valid = [...new Set(starts)].filter((start) => start.isWellFormed())
    const pages = await Promise.all(valid.map((start) => groupsFrom(queue, start, limit)))
    return pages.flatMap(({ groups }) => groups.filter(hasJobs).map((group) => group.name))
  }

  const typed = name.trim()
  const prefixes = [typed.length, -1, -2, typed.length / 2, 1, 0].map((end) => typed.slice(0, end))
  const nearby = await read([...prefixes, typed.toLowerCase()], neighbours)

  // Among names such as `customer-4711`, a typo near the start leads far away. So try the start of a neighbor with this ending.
  const [closest = ''] = nearby.toSorted((one, other) => sharedStart(other, typed) - sharedStart(one, typed))
  const at = sharedStart(closest, typed)
  const repairs = [0, 1, 2].flatMap((taken) => [0, 1, 2].map((cut) => closest.slice(0, at + taken) + typed.slice(at + cut)))
  const repaired = await read(repairs, 2)

  const rated = [...new Set([...nearby, ...repaired])].map((each) => ({ each, typos: typosBetween(folded(each), folded(name)) }))
  return rated
    .filter(({ each, typos }) => each !== name && typos <= Math.min(maxTypos, typed.length / 2))
    .sort((one, other) => one.typos - other.typos)
    .slice(0, maxSuggestions)
    .map(({ each }) => each)
}

function folded(name: string): string {
  return name.trim().toLowerCase()
}

function sharedStart(one: string, other: string): number {
  let length = 0
  while (length < one.length && one[length] === other[length]) length += 1
  return length
}

/** The edit distance, or `allowed + 1` if it is larger. */
function typosBetween(one: string, other: string, allowed: number = maxTypos): number {
  if (one === other) return 0
  if (allowed === 0) return 1

  const at = sharedStart(one, other)
  const rest = (skipOne: number, skipOther: number): number =>
    typosBetween(one.slice(at + skipOne), other.slice(at + skipOther), allowed - 1)
  return 1 + Math.min(rest(1, 1), rest(1, 0), rest(0, 1))
}
