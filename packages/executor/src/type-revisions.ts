import { UnknownOperationError } from '@copycat/protocol'
import type { TypeCapabilities, UnavailableReasons } from '@copycat/state-machine/runtime'
import { machineType, withCheck } from './capability-names.ts'
import { checkInteger } from '@copycat/utils'
import { operationNameAt } from './handler-table.ts'

/**
 * The code revisions and operations that the code of one type supports, and those that the log has activated. All state
 * machines of the type share this object.
 */
export class TypeRevisions {
  readonly type: string
  readonly code: TypeCapabilities
  /** Undefined where there is no log, as in unit tests. Then everything that the code supports is active. */
  active: TypeCapabilities | undefined

  /** @throws {ConfigurationError} when the code revision is invalid, or an operation's `since` is above it. */
  constructor(type: string, code: TypeCapabilities) {
    checkInteger(`revision of ${type}`, code.revision, 1)
    for (const [name, since] of code.operations) checkInteger(`since of operation '${name}' of ${type}`, since, 1, code.revision)
    this.type = type
    this.code = code
  }

  /** For a state machine that is not a resource. Its code revision is its class's `revision`, or else its highest `since`. */
  static of(machine: object, operations: TypeCapabilities['operations']): TypeRevisions {
    const { revision = Math.max(1, ...operations.values()) } = machine.constructor as { readonly revision?: number }
    return new TypeRevisions(machineType, { revision, operations })
  }

  /** The code revision that the cluster has enabled for this type. */
  get revision(): number {
    return (this.active ?? this.code).revision
  }

  /**
   * The error with which the leader refuses the operation at `start` because members do not support it yet; otherwise undefined.
   */
  refusal(
    unavailableReasons: UnavailableReasons | undefined,
    bytes: Uint8Array,
    start: number,
    end: number,
    isPart: boolean = false,
  ): UnknownOperationError | undefined {
    if (unavailableReasons === undefined || unavailableReasons.size === 0) return undefined

    const key = `${this.type} ${operationNameAt(bytes, start, end)}`
    const unavailableReason = unavailableReasons.get(key) ?? (isPart ? unavailableReasons.get(key + withCheck) : undefined)
    return unavailableReason === undefined ? undefined : new UnknownOperationError(unavailableReason.message)
  }
}
