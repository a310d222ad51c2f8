import type { LoadClient } from '../load/load-client.ts'
import type { StoreAddress } from '../load/messages.ts'
import type { Connection, Route } from '../rows.ts'

/** The servers of a system that is measured. */
export interface System {
  readonly name: string
  /** Where a client of this row connects to. */
  address(route: Route): Promise<StoreAddress>
  /** The process of a server with this role, if the system runs inside an application. Its load goes to its own server. */
  embedded?(role: Connection): Promise<LoadClient>
  /** CPU seconds that all servers have used. */
  cpu(): Promise<number>
  leaderPid(): Promise<number>
  /** Kills the server with this process id, if it still runs, and starts it again. Resolves when it serves. */
  restart(pid: number): Promise<void>
  stop(): Promise<void>
}
