import { HeapBuffer } from '@copycat/buffer'
import { ResourceTypeError } from '@copycat/core'
import { ManagerTag, writeOperationHeader } from '@copycat/core/internal'
import type { ExternalWrite, WriteRefusal } from '@copycat/defined-state'
import { UnknownOperationError, UnknownResourceError } from '@copycat/protocol'
import type { LeaderView, QuotaTarget, StateMachineHost } from '@copycat/state-machine/runtime'
import { hasRule } from '@copycat/utils'
import type { Admission } from './command-admission.ts'
import type { ResourceTable } from './table/resource-table.ts'

/** What {@link ExternalCommands} need of their resource manager. */
export interface ExternalSurroundings {
  copycatRevision(): number
  host(): StateMachineHost | undefined
  admit(bytes: Uint8Array, start: number, end: number): Admission
  growthOf(bytes: Uint8Array, start: number, end: number): readonly QuotaTarget[]
}

/** Commands of the resource manager, ready to be the parts of a transaction, or the reason why there can't be any. */
export type ExternalParts = { readonly parts: readonly Uint8Array[] } | WriteRefusal

/**
 * Turns what handlers have written to other resources into commands, on the leader. They pass the same checks as the commands of
 * a client, except for permissions: the definition has chosen their paths, and not the caller.
 */
export class ExternalCommands {
  private readonly resources: ResourceTable
  private readonly surroundings: ExternalSurroundings

  constructor(resources: ResourceTable, surroundings: ExternalSurroundings) {
    this.resources = resources
    this.surroundings = surroundings
  }

  /** @param mayUseReserve whether they are part of a transaction that may use the memory reserve. */
  partsOf(writes: readonly ExternalWrite[], leader: LeaderView, mayUseReserve: boolean = false): ExternalParts {
    if (writes.length > 0 && !hasRule(this.surroundings.copycatRevision(), 'externalWrites')) {
      const message = 'a handler can write to other resources only after the cluster has switched to revision 3'
      return { error: new UnknownOperationError(message), awaits: 'setup' }
    }

    const parts: Uint8Array[] = []
    for (const write of writes) {
      const { path, type, operation } = write
      const resource = this.resources.at(path)
      if (resource === undefined) return this.missing(write)
      if (resource.isDefined || resource.type.type !== type)
        return { error: new ResourceTypeError(path, type, resource.type.type) }

      const out = HeapBuffer.allocate(operation.length + 16)
      writeOperationHeader(out, ManagerTag.command, resource.id)
      const part = out.writeLatin1(operation).flip().readView(out.remaining)

      const refusal = this.refusalOf(part, leader, mayUseReserve)
      if (refusal !== undefined) return refusal
      parts.push(part)
    }

    return { parts }
  }

  /** Whether this transaction may use the memory reserve, as one that completes a job may. */
  mayUseReserve(bytes: Uint8Array, start: number, end: number): boolean {
    return this.surroundings.growthOf(bytes, start, end).every((growth) => growth.mayUseReserve)
  }

  private refusalOf(part: Uint8Array, leader: LeaderView, mayUseReserve: boolean): WriteRefusal | undefined {
    const admission = this.surroundings.admit(part, 0, part.length)
    // An operation is unknown until the cluster has switched to the revision that brings it.
    if (admission instanceof UnknownOperationError) return { error: admission, awaits: 'setup' }
    if (typeof admission === 'object') return { error: admission }

    for (const growth of this.surroundings.growthOf(part, 0, part.length)) {
      const error = leader.quotaRefusal?.({ ...growth, mayUseReserve: mayUseReserve || growth.mayUseReserve })
      if (error !== undefined) return { error }
    }
    return undefined
  }

  private missing({ path, type }: ExternalWrite): WriteRefusal {
    const problem = `the handler writes to '${path}', which does not exist`
    const unavailableReason = this.surroundings.host()?.unavailableReasons?.()?.get(type)
    if (unavailableReason !== undefined)
      return { error: new UnknownResourceError(`${problem} yet: ${unavailableReason.message}`), awaits: 'type' }

    return { error: new UnknownResourceError(`${problem}. Create that ${type} when the application starts`), awaits: 'setup' }
  }
}
