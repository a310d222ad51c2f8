import { HeapBuffer } from '@copycat/buffer'
import { ManagerTag, type ResourceId, writeOperationHeader } from '@copycat/core/internal'
import type { MemberReports, ResourceCheck } from '@copycat/state-machine/runtime'
import { type CopycatError, hasRule } from '@copycat/utils'
import type { KnownTypes } from './known-types.ts'
import { type ManagedResource, unreadableError } from './table/managed-resource.ts'
import type { ResourceTable } from './table/resource-table.ts'

/** A health report names at most this many resources. */
const maxNamed = 10

/** What {@link UnreadableResources} need of their resource manager. */
interface Surroundings {
  /** The active revision of Copycat itself. */
  copycatRevision(): number
  warn(message: string): void
}

/**
 * Confines the harm of a resource whose stored state a release can't read. A member has to stop at an entry that reaches such a
 * resource. So the leader keeps entries away from it, unless a single follower is all that would stop.
 */
export class UnreadableResources implements ResourceCheck {
  private readonly resources: ResourceTable
  private readonly types: KnownTypes
  private readonly surroundings: Surroundings
  private pass: Iterator<void> | undefined
  /** Whether each resource of the installed snapshot has been read once. */
  private isChecked = true
  /** The unreadable resources that are no sign of a faulty deploy, because the leader couldn't read them either. */
  private readonly excused = new Set<ResourceId>()
  private ofOthers: MemberReports['ofOthers'] = []
  private reportedCount = 0

  constructor(resources: ResourceTable, types: KnownTypes, surroundings: Surroundings) {
    this.resources = resources
    this.types = types
    this.surroundings = surroundings
  }

  get notReadyReason(): string {
    if (!this.isChecked) return 'it is checking that it can read all resources'

    for (const { id, path } of this.resources.failures.keys())
      if (!this.excused.has(id)) return `its release cannot read the resource at '${path}', unlike that of other members`
    return ''
  }

  /** Call it when a snapshot has been installed. */
  checkAll(): void {
    this.isChecked = false
    // Reading a resource of a faulty class could change the others.
    const { types } = this
    this.pass = this.resources.readEach(this.resources.values(), (type) => types.isCustom(type) && !types.faults.has(type))
  }

  step(): boolean {
    if (this.pass?.next().done === false) return true

    this.pass = undefined
    this.isChecked = true
    return false
  }

  retry(): void {
    this.pass ??= this.resources.readEach(this.resources.failures.keys(), () => true)
  }

  report(): ResourceId[] | undefined {
    const { failures, suspended } = this.resources
    if (failures.size + suspended.size + this.reportedCount === 0) return undefined

    if (failures.size > this.reportedCount) for (const { message } of this.problemsOfResources()) this.surroundings.warn(message)
    this.reportedCount = failures.size
    return Array.from(failures.keys(), ({ id }) => id)
  }

  review({ isLeader, isAlone, ofLeader, ofOthers }: MemberReports): Uint8Array[] {
    const { failures, suspended } = this.resources
    const maySuspend = hasRule(this.surroundings.copycatRevision(), 'suspendedResources')
    this.ofOthers = ofOthers

    for (const resource of failures.keys()) {
      const isShared = isLeader ? isAlone || this.othersFailing(resource) > 0 : ofLeader?.has(resource.id) === true
      // Before revision 2, the leader may have a release that sends no reports, and that tolerates abandoned resources.
      if (isShared || (!maySuspend && this.types.isBehind(resource.type, resource.oldestRevision))) this.excused.add(resource.id)
    }
    if (!isLeader || !maySuspend) return []

    // Refusing calls is enough for an idle resource, but any other is also reached by timers and session hooks.
    const reported = ofOthers.flatMap((ids) => [...(ids ?? [])].flatMap((id) => this.resources.get(id) ?? []))
    const blocked = new Set([...failures.keys(), ...reported.filter((resource) => this.othersFailing(resource) > 1)])
    const suspensions = [...blocked].filter((resource) => !resource.isIdle && !suspended.has(resource))

    const haveAllReported = this.isChecked && !ofOthers.includes(undefined)
    const resumptions = [...suspended].filter((each) => haveAllReported && !failures.has(each) && this.othersFailing(each) === 0)

    return [
      ...suspensions.map((resource) => encode(ManagerTag.suspend, resource)),
      ...resumptions.map((resource) => encode(ManagerTag.resume, resource)),
    ]
  }

  /** Why the leader must not log an entry that loads this resource. */
  refusal(resource: ManagedResource): CopycatError | undefined {
    if (!this.types.isCustom(resource.type)) return undefined
    return this.resources.tryLoad(resource) ?? (this.othersFailing(resource) > 1 ? unreadableError(resource) : undefined)
  }

  /** Whether a forced deletion must leave out the resource's `onDelete`, because not every member could run it. */
  mustDiscard(resource: ManagedResource): boolean {
    return (
      hasRule(this.surroundings.copycatRevision(), 'suspendedResources')
      && (this.othersFailing(resource) > 0 || this.refusal(resource) !== undefined)
    )
  }

  problems(): ReturnType<ResourceCheck['problems']> {
    const ofClasses = Array.from(this.types.faults.values(), ({ code, message }) => ({ code, message, key: message }))
    return [...ofClasses, ...this.problemsOfResources()]
  }

  private problemsOfResources(): ReturnType<ResourceCheck['problems']> {
    const { failures, suspended } = this.resources
    const all = new Set([...failures.keys(), ...suspended])

    return [...all].slice(0, maxNamed).map((resource, index) => {
      const { code, message } = unreadableError(resource, failures.get(resource))
      const more = index === maxNamed - 1 && all.size > maxNamed ? `. ${all.size - maxNamed} more resources can't be read` : ''
      return { code, message: message + more, key: resource.path }
    })
  }

  private othersFailing({ id }: ManagedResource): number {
    let count = 0
    for (const ids of this.ofOthers) if (ids?.has(id) === true) count += 1
    return count
  }
}

function encode(tag: number, { id }: ManagedResource): Uint8Array {
  const out = HeapBuffer.allocate(16)
  writeOperationHeader(out, tag, id)
  return out.flip().readView(out.remaining)
}
