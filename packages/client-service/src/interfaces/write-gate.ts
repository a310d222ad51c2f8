import type { QuotaError } from '@copycat/protocol'
import type { QuotaTarget } from '@copycat/state-machine/runtime'

/** Returns the error for a command that would grow a resource beyond a quota, or undefined if the growth is allowed. */
export type GrowthCheck = (growth: QuotaTarget) => QuotaError | undefined

/** Tells a leader whether the disks and the memory of the cluster have space for more commands. */
export interface WriteGate {
  /** @throws {OverloadedError} if nothing may be logged now, not even a command that deletes. */
  checkReserve(): void
  /**
   * Returns the quota check for the commands of one frame, or undefined if all commands are accepted now.
   * @param onlyReads whether the client may only read. Such a client is refused at a lower memory usage.
   */
  growthCheck(onlyReads: boolean): GrowthCheck | undefined
  /**
   * Whether more commands may be logged before the state's memory is measured again. If not, they wait.
   * @param loggedBytes the size of the commands that are logged and not applied.
   */
  allowsMore(loggedBytes: number): boolean
}
