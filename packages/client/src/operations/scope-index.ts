import { type Opaque, opaqueText } from '@copycat/protocol/codecs'

/** The part of the state that an operation reads or changes. An operation without a scope may touch anything. */
export interface OperationScope {
  readonly resource: number
  /** The serialized key, if the operation touches only one. */
  readonly key?: Opaque | undefined
}

/** The marks of the last commands on one resource. */
interface ResourceMarks {
  any: number
  withoutKey: number
  readonly byKey: Map<string, number>
}

/** Finds the last command whose effect a query could see. Commands are known by their marks, which rise from 1. */
export class ScopeIndex {
  /** How many commands were added. */
  size = 0
  private withoutScope = 0
  private readonly resources = new Map<number, ResourceMarks>()

  /** Adds a command that was submitted after all those in the index. */
  add(scope: OperationScope | undefined, mark: number): void {
    this.size += 1
    if (scope === undefined) {
      this.withoutScope = mark
      return
    }

    let marks = this.resources.get(scope.resource)
    if (marks === undefined) {
      marks = { any: 0, withoutKey: 0, byKey: new Map() }
      this.resources.set(scope.resource, marks)
    }

    marks.any = mark
    if (scope.key === undefined) marks.withoutKey = mark
    else marks.byKey.set(opaqueText(scope.key), mark)
  }

  /** The mark of the last command that overlaps this scope, or 0 if there is none. */
  lastMark(scope: OperationScope): number {
    return Math.max(this.withoutScope, this.lastOnResource(scope))
  }

  private lastOnResource({ resource, key }: OperationScope): number {
    const marks = this.resources.get(resource)
    if (marks === undefined) return 0
    if (key === undefined) return marks.any

    return Math.max(marks.withoutKey, marks.byKey.get(opaqueText(key)) ?? 0)
  }
}
