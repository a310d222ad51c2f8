import type { StoreAddress } from '../load/messages.ts'
import type { Route } from '../rows.ts'

/** The servers of a system that is measured. */
export interface System {
  readonly name: string
  /** Where a client of this row connects to. */
  address(route: Route): Promise<StoreAddress>
  /** CPU seconds that all servers have used. */
  cpu(): Promise<number>
  leaderPid(): Promise<number>
  /** Kills the server with this process id, if it still runs, and starts it again. Resolves when it serves. */
  restart(pid: number): Promise<void>
  stop(): Promise<void>
}
