import type { CopycatError, SessionId } from '@copycat/utils'
import type { ExternalResources, ExternalWrite } from './external-writes.ts'
import type { StateView } from './layer.ts'
import type { Changes } from './outcome.ts'
import type { TimeLimit } from './time-limit.ts'
import type { FireTimer } from './timer-table.ts'

/** The command that only runs the missing migrations. A query needs it first, so it needs only the permission to read. */
export const migrateOperation = 'defined.migrate'

/** The suffix of a query that first runs the earlier commands of its transaction on trial. It needs the permission to write. */
export const afterCommands = '.after'

/** A command that a transaction has written before a query, with its input as the caller sent it. */
export type EarlierCommand = readonly [name: string, input: unknown, dropped?: readonly string[] | undefined]

/** The answer to a query that has left out commands which this member doesn't have. The caller then sends them all. */
export const commandsUnknown = '\0commands unknown'

/** A command or query whose input has been validated. */
export interface Call {
  readonly name: string
  readonly input: unknown
  /** For a query: the commands to run on trial first. */
  readonly after?: readonly EarlierCommand[]
  /** For a query: how many commands come before {@link after}. Earlier queries of its transaction have carried them. */
  readonly skipped?: number | undefined
  /** For a query that comes alone: identifies the run of its transaction within the session. */
  readonly run?: number | undefined
  /** For a query: whether its caller has already asked for the migrations. */
  readonly isRepeated?: boolean
  /** For a command: its caller's, for what the handler writes to other resources. */
  readonly traceContext?: string
}

/** What handlers see. */
export interface DraftOrigin {
  readonly state: StateView
  /** The time of day. */
  readonly now: number
  /** For a timer, the time of day at which it was due, if that is known. */
  readonly dueAt?: number | undefined
  readonly session: SessionId
  readonly isOverQuota: boolean
  /** The most bytes of changes and result that fit into a log entry. */
  readonly maxBytes: number
  readonly timeLimit: TimeLimit
  readonly resources: ExternalResources
  /** The active revision of Copycat, which decides the types of values that all members can read. */
  readonly revision: number
  /** Whether the definition before this one may have run on a release that did not notice renamed fields. */
  readonly isFromRevision1?: boolean
  /** Called when a handler is not run because a field seems to have been renamed. */
  readonly onRenamedField?: (error: CopycatError) => void
}

/** Why the external writes of a handler can't take effect. */
export interface WriteRefusal {
  readonly error: CopycatError
  /**
   * What a deploy has yet to do, if that explains the error: bring a resource's `type` to all members, which health reports
   * already, or finish its `setup`, such as creating the resource.
   */
  readonly awaits?: 'type' | 'setup'
}

/** Runs handlers for one resource and one log entry, and collects their changes. It never changes the state that it reads. */
export interface Draft {
  readonly changes: Changes
  /** What the handlers have written to other resources. It is empty once one of them has failed. */
  readonly externalWrites: readonly ExternalWrite[]
  /** The work so far, in the steps that limit a handler. */
  readonly steps: number
  /** Whether a handler could not run because a migration is unfinished. The changes are then those of the migration alone. */
  readonly awaitsMigration: boolean
  /**
   * Runs the missing migrations and a command.
   * @returns the encoded result, or the error. A failed handler changes nothing.
   */
  command(call: Call): string | CopycatError | undefined
  /**
   * @returns the encoded answer.
   * @throws {CopycatError}
   */
  query(call: Call): string | undefined
  /**
   * Runs a timer that is due, or sets it again if its handler fails. If it must wait for a migration, it stays due.
   * @returns an error to log, at its first failure.
   */
  timer(timer: FireTimer): Error | undefined
  /**
   * Sets a due timer again without running it, because the external writes of its last run were refused.
   * @returns as {@link Draft.timer}.
   */
  postpone(timer: FireTimer, refusal: WriteRefusal): Error | undefined
  /** Records which fields the definition has and lacks, unless the state has marks already or needs a migration. */
  markFields(): void
}

/** The application's code for a defined type, as a replica uses it. `defineResource` implements it. */
export interface DefinitionCode {
  readonly version: number
  /** The writes that give a new resource its version and its initial values. */
  readonly initial: Changes
  /** The paths of the other resources that handlers can write to. */
  readonly usedPaths: readonly string[]
  /** Whether the definition has a command or query with this name on the wire. */
  has(operation: string): boolean
  isAllowedOverQuota(operation: string): boolean
  /**
   * Validates the decoded fields of an operation.
   * @throws {CopycatError}
   */
  callOf(operation: string, fields: unknown, isQuery: boolean): Call
  draft(origin: DraftOrigin): Draft
}
