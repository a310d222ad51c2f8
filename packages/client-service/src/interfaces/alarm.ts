/** A current problem of a server component. It becomes one of the `problems` in the health report. */
export interface Alarm {
  /** The code of the `HealthProblem`. */
  readonly code: string
  /** What is wrong, and what the operator can do. */
  readonly message: string
  /**
   * The monotonic time at which the problem began.
   * @default when a health report first had an alarm with this `key`
   */
  readonly since?: number
  /**
   * Identifies the alarm among those with the same code, even when its message changes.
   * @default the code
   */
  readonly key?: string
  /**
   * Whether commands are refused because of it.
   * @default false
   */
  readonly refusesWrites?: boolean
}
