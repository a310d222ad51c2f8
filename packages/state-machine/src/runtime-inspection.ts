import type { HealthProblem, ResourceStatus, ResourceUser } from '@copycat/protocol'
import type { LogIndex, ResourceTypeMetrics } from '@copycat/utils'
import type { MemoryAccount } from './quota.ts'

/** A part of the state, such as a resource. The error of a member that has diverged names the parts that changed last. */
export interface StatePart {
  /** Describes the part for display. */
  readonly name: string
  /** The names of the commands that this server has run on the part, each with the log index of its latest run. */
  readonly operations: readonly (readonly [name: string, index: LogIndex])[]
}

/** Which users of a resource to list. */
export interface UserPage {
  readonly key: string | undefined
  readonly offset: number
  readonly limit: number
}

/** Reports for operators. They decide nothing. */
export interface RuntimeInspection {
  /** Describes an operation for display: its name, and the resource that it is for. Never throws. */
  describe(bytes: Uint8Array, start: number, end: number): string
  /**
   * Whether replaying the log runs code that the application may have edited.
   * @default true
   */
  readonly hasCustomCode?: boolean
  /** The most recently changed parts of the state, newest first. */
  stateParts?(): Iterable<StatePart>
  /** Lists its resources for display. The server calls it between two entries. Without it, there are none. */
  listResources?(options: { readonly prefix: string; readonly after: string; readonly limit: number }): ResourceStatus[]
  /** The measured sizes of all resources, in any order. Entries may be applied while the server iterates. */
  resourceAccounts?(): Iterable<MemoryAccount>
  /** Lists the users of one resource for display. The server calls it between two entries. */
  listUsers?(path: string, page: UserPage): ResourceUser[]
  /** Problems of the state to include in the server's health report. Never throws. */
  problems?(timeOfDay: number): HealthProblem[]
  /** The stats of its resources, for metrics. The server calls it between two entries, once a second. Never throws. */
  measureResources?(): ResourceTypeMetrics[]
}
