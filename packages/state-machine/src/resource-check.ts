/**
 * What a member knows about the resources that the others can't read. A report is the ids of those resources.
 * @experimental
 */
export interface MemberReports {
  readonly isLeader: boolean
  /** Whether the cluster has no other member. */
  readonly isAlone: boolean
  readonly ofLeader: ReadonlySet<number> | undefined
  /** One for each other member that is connected, or undefined if it has sent none. */
  readonly ofOthers: readonly (ReadonlySet<number> | undefined)[]
}

/**
 * Finds the resources whose stored state a member's code can't read. The server gives it time between entries, and exchanges
 * its reports with the other members.
 * @experimental
 */
export interface ResourceCheck {
  /**
   * Reads one resource.
   * @returns false if there was none left.
   */
  step(): boolean
  /** Makes {@link step} read the unreadable resources again, because their code may have been loaded since. */
  retry(): void
  /** What to tell the other members. Undefined if there is nothing to tell. */
  report(): readonly number[] | undefined
  /** @returns on the leader, the commands to log under the session 0. */
  review(reports: MemberReports): Uint8Array[]
  /** Why the member must not count as ready. Empty if it may. */
  readonly notReadyReason: string
  problems(): { readonly code: string; readonly message: string; readonly key: string }[]
}
