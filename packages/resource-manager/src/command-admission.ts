import { ManagerTag, operationHeaderBytes, operationResource, type Part } from '@copycat/core/internal'
import { UnknownOperationError } from '@copycat/protocol'
import type { StateMachineHost, RuntimeAdmission } from '@copycat/state-machine/runtime'
import { partsOf } from './transaction-parts.ts'
import { CopycatError } from '@copycat/utils'
import { type DefinedResources, needsHandler } from './defined-resources.ts'
import type { KnownTypes } from './known-types.ts'
import { readCreate, readDeletion } from './manager-fields.ts'
import type { ResourceTable } from './table/resource-table.ts'
import type { UnreadableResources } from './unreadable-resources.ts'

/** See `RuntimeAdmission.admit`. */
export type Admission = ReturnType<RuntimeAdmission['admit']>

type Host = StateMachineHost | undefined

/** Decides on the leader which commands of clients are logged as they are, which are prepared first, and which are rejected. */
export class CommandAdmission {
  private readonly resources: ResourceTable
  private readonly types: KnownTypes
  private readonly defined: DefinedResources
  private readonly unreadable: UnreadableResources

  constructor(resources: ResourceTable, types: KnownTypes, defined: DefinedResources, unreadable: UnreadableResources) {
    this.resources = resources
    this.types = types
    this.defined = defined
    this.unreadable = unreadable
  }

  admit(bytes: Uint8Array, start: number, end: number, host: Host): Admission {
    const tag = start < end ? bytes[start] : undefined
    if (tag === ManagerTag.command) return this.admitOperation(bytes, start, end, host, false)

    try {
      if (tag === ManagerTag.transaction) return this.admitTransaction(bytes, partsOf(bytes, start, end), host)
      if (tag === ManagerTag.create) return this.admitCreate(bytes, start, end, host)
      if (tag === ManagerTag.delete) return this.admitDelete(bytes, start, end)
    } catch (error) {
      if (CopycatError.is(error)) return error
      throw error
    }

    // This includes the tags of outcomes and verdicts, which only a leader may write.
    return new UnknownOperationError(`the resource manager has no command ${tag}`)
  }

  private admitCreate(bytes: Uint8Array, start: number, end: number, host: Host): Admission {
    const { path, type, isForRestore } = readCreate(bytes, start, end)
    if (isForRestore || this.types.definition(type) !== undefined) return 'prepare'

    if (!this.types.hasClass(type) && this.resources.at(path) === undefined) {
      this.defined.want(type)
      if (this.defined.defers(type, 0, 1)) return 'prepare'
    }

    return this.types.refusal(type, host?.unavailableReasons?.())
  }

  private admitDelete(bytes: Uint8Array, start: number, end: number): Admission {
    const { path, force } = readDeletion(bytes, start, end)
    const resource = this.resources.at(path)
    if (resource === undefined) return undefined
    return force && this.unreadable.mustDiscard(resource) ? 'prepare' : this.unreadable.refusal(resource)
  }

  private admitTransaction(bytes: Uint8Array, parts: readonly Part[], host: Host): Admission {
    let admission: Admission
    for (const { start, end } of parts) {
      const own = this.admitOperation(bytes, start, end, host, true)
      if (typeof own === 'object') return own
      admission ??= own
    }
    return admission
  }

  /** @param isPart whether the operation is part of a transaction. */
  admitOperation(bytes: Uint8Array, start: number, end: number, host: Host, isPart: boolean): Admission {
    if (end - start < operationHeaderBytes) return undefined

    const id = operationResource(bytes, start)
    const offset = start + operationHeaderBytes
    const resource = this.resources.get(id)
    if (resource === undefined) return undefined

    if (resource.isDefined && (isPart || needsHandler(resource, bytes, offset, end))) return 'prepare'
    return (
      this.types.faults.get(resource.type)
      ?? this.unreadable.refusal(resource)
      ?? this.types.revisionsOf(resource.type).refusal(host?.unavailableReasons?.(), bytes, offset, end, isPart)
    )
  }
}
